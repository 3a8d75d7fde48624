// Installs the system programs that tests need, as root on Debian. Elsewhere those tests skip and
// say so. --all adds the programs of the slow tests.
import { spawnSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";

const namedAlike = (name) => ({ name, package: name });
const PROGRAMS = [{ name: "chromium-headless-shell", package: "chromium-headless-shell" }];
if (process.argv.includes("--all")) {
  PROGRAMS.push(
    { name: "chromium", package: "chromium" },
    { name: "strace", package: "strace" },
    { name: "ip", package: "iproute2" },
    { name: "nginx", package: "nginx-light" },
    ...["caddy", "docker-compose", "iptables", "mmdebstrap", "runc", "podman"].map(namedAlike),
    ...["aardvark-dns", "netavark", "prometheus", "faketime", "age", "memcached"].map(namedAlike),
    ...["firefox-esr", "prometheus-alertmanager", "apprise", "glewlwyd", "oathtool"].map(
      namedAlike,
    ),
    { name: "WebKitWebDriver", package: "webkit2gtk-driver" },
    { name: "Xvfb", package: "xvfb" },
    { name: "swift/proxy", package: "python3-swift" },
    { name: "noto/NotoColorEmoji.ttf", package: "fonts-noto-color-emoji" },
  );
}
/** Tests start their own. Debian's must not start, now or at the next boot. */
const SERVICES = [
  "nginx",
  "caddy",
  "prometheus",
  "prometheus-alertmanager",
  "memcached",
  "glewlwyd",
];
const POLICY = "/usr/sbin/policy-rc.d";

const folders = [
  ...(process.env.PATH ?? "").split(":"),
  "/usr/sbin",
  "/sbin",
  "/usr/bin",
  "/usr/lib/podman",
  "/usr/lib/python3/dist-packages",
  "/usr/share/fonts/truetype",
];
const has = (name) => folders.some((folder) => existsSync(`${folder}/${name}`));
const wanted = PROGRAMS.filter(({ name }) => !has(name)).map((program) => program.package);

if (wanted.length > 0) {
  const canInstall = process.getuid?.() === 0 && has("apt-get");
  const apt = (...args) =>
    spawnSync("apt-get", args, {
      env: { ...process.env, DEBIAN_FRONTEND: "noninteractive" },
      stdio: "ignore",
    }).status === 0;
  if (canInstall) {
    console.error(`Installing for the tests (once; Debian's packages): ${wanted.join(", ")} …`);
    if (!existsSync(POLICY)) {
      writeFileSync(POLICY, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
      process.on("exit", () => rmSync(POLICY));
      process.on("SIGINT", () => process.exit(1));
    }
    for (const service of SERVICES.filter((name) => !has(name))) {
      process.on("exit", () => has(service) && spawnSync("systemctl", ["disable", service]));
    }
    // An update that fails may leave lists that are good enough.
    apt("update", "-qq");
  }
  const install = (name) => apt("install", "-y", "-qq", "--no-install-recommends", name);
  // One at a time, so that an unknown package does not fail the others.
  const missing = wanted.filter((name) => !canInstall || !install(name)).join(" ");
  if (missing !== "") {
    console.error(
      `Missing and not installed: ${missing}. Tests that need them say that they skip; on Debian: sudo apt-get install ${missing}`,
    );
  }
}
