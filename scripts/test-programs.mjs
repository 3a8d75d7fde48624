// Installs the system programs that tests need, as root on Debian. Elsewhere those tests skip and
// say so. --ci adds those of CI's stages, and fails if one is missing. --all adds all others.
import { spawnSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";

const namedAlike = (name) => ({ name, package: name });
const FOR_QUICK_TESTS = [namedAlike("chromium-headless-shell")];
const FOR_CI = [
  ...["chromium", "strace", "curl", "unzip", "faketime", "age"].map(namedAlike),
  ...["caddy", "prometheus", "prometheus-alertmanager", "memcached"].map(namedAlike),
  ...["apprise", "glewlwyd", "oathtool", "zsh", "fish"].map(namedAlike),
  ...["pebble", "slapd", "spin", "gcc"].map(namedAlike),
  { name: "gencat", package: "libc6-dev" },
  { name: "turnserver", package: "coturn" },
  { name: "certutil", package: "libnss3-tools" },
  { name: "ip", package: "iproute2" },
  { name: "nft", package: "nftables" },
  { name: "nginx", package: "nginx-light" },
  { name: "swift/proxy", package: "python3-swift" },
  { name: "noto/NotoColorEmoji.ttf", package: "fonts-noto-color-emoji" },
  { name: "droid/DroidSansFallbackFull.ttf", package: "fonts-droid-fallback" },
];
const FOR_EXTRA_TESTS = [
  ...["podman", "runc", "aardvark-dns", "netavark", "docker-compose"].map(namedAlike),
  ...["mmdebstrap", "iptables", "keepalived", "firefox-esr", "pulseaudio"].map(namedAlike),
  { name: "WebKitWebDriver", package: "webkit2gtk-driver" },
  { name: "Xvfb", package: "xvfb" },
  ...["orca", "speech-dispatcher", "dbus-daemon", "openbox", "xdotool"].map(namedAlike),
  { name: "winbindd", package: "samba-ad-dc" },
  { name: "samba/setup/ad-schema", package: "samba-ad-provision" },
];
const [isCi, isAll] = ["--ci", "--all"].map((flag) => process.argv.includes(flag));
const PROGRAMS = [
  ...FOR_QUICK_TESTS,
  ...(isCi || isAll ? FOR_CI : []),
  ...(isAll ? FOR_EXTRA_TESTS : []),
];
/** Tests start their own. Debian's must not start, now or at the next boot. */
const SERVICES = [
  "nginx",
  "caddy",
  "prometheus",
  "prometheus-alertmanager",
  "memcached",
  "glewlwyd",
  "keepalived",
  "coturn",
  "slapd",
  "smbd",
  "nmbd",
  "winbind",
  "samba-ad-dc",
];
const POLICY = "/usr/sbin/policy-rc.d";

const PROGRAM_FOLDERS = [
  ...(process.env.PATH ?? "").split(":"),
  "/usr/sbin",
  "/sbin",
  "/usr/bin",
  "/usr/lib/podman",
  "/etc/init.d",
];
/** Only for names with a slash: other packages create `/usr/share/zsh` for their completions. */
const DATA_FOLDERS = ["/usr/lib/python3/dist-packages", "/usr/share/fonts/truetype", "/usr/share"];
const has = (name) =>
  (name.includes("/") ? DATA_FOLDERS : PROGRAM_FOLDERS).some((folder) =>
    existsSync(`${folder}/${name}`),
  );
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
    const absent = SERVICES.filter((name) => !has(name));
    process.on("exit", () => {
      for (const service of absent) if (has(service)) spawnSync("systemctl", ["disable", service]);
    });
    // An update that fails may leave lists that are good enough.
    apt("update", "-qq");
  }
  const install = (...names) =>
    canInstall && apt("install", "-y", "-qq", "--no-install-recommends", ...names);
  // An unknown package fails all the others, which are then installed one at a time.
  const missing = install(...wanted) ? "" : wanted.filter((name) => !install(name)).join(" ");
  if (missing !== "") {
    const outcome = isCi ? "CI needs them" : "Tests that need them say that they skip";
    console.error(
      `Missing and not installed: ${missing}. ${outcome}; on Debian: sudo apt-get install ${missing}`,
    );
    if (isCi) process.exitCode = 1;
  }
}
