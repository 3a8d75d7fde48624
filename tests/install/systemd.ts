// The commands of the operator's guide, on three Debian systems that boot systemd.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { VERSION } from "@parley/platform/version";
import { expect, onTestFinished, test } from "vitest";
import { Machines } from "../harness/machines.ts";
import { printed } from "../harness/pages.ts";
import { until } from "../harness/until.ts";
import { debianWith, type Lab, openLab, plainDebian } from "./support/podman.ts";
import { DIST, makeNextRelease } from "./support/release.ts";
import { NPM_CACHE, quoted } from "./support/shell.ts";

const PAGE = "docs/operating/install.md";
const ONE_FILE = "docs/operating/one-file.md";
const NEEDRESTART = "/etc/needrestart/conf.d/parley.conf";
/** How machines 1, 2 and 3 get Parley. Only the first has a Node of its own: Debian's. */
const WAYS = ["With npm", "With apt", "With tar"];
const SSH = 'ssh() { host=$(echo $1 | cut -d. -f4); shift; podman exec -i m$host sh -c "$*"; }';

const here = (text: string) => text.replaceAll("10.0.0.", Machines.address(1).slice(0, -1));
const installing = (way: string, version = VERSION): string =>
  printed(PAGE, way).replaceAll("VERSION", version);
const on = (id: number, script: string) => `podman exec -w /dist m${id} sh -ec ${quoted(script)}`;

async function boot({ shell, networkOf }: Lab, id: number): Promise<void> {
  const root = await (id === 1 ? debianWith("npm libatomic1") : plainDebian());
  // Without SYS_ADMIN, systemd would silently skip the unit's sandbox. npm's cache has Node.
  await shell.run(`podman run -d --name m${id} --systemd always --cap-add SYS_ADMIN \\
    --network ns:${networkOf(id)} -v ${DIST}:/dist:ro -v ${NPM_CACHE}:/root/.npm:O \\
    -e npm_config_offline=true -e npm_config_registry="$(npm config get registry)" \\
    --rootfs ${root}:O /lib/systemd/systemd`);
  onTestFinished(async ({ task }) => {
    if (task.result?.state !== "fail") return;
    console.error((await shell.attempt(on(id, "journalctl -n 12 -o cat"))).output);
  });
  await until(() => shell.succeeds(on(id, "systemctl is-active multi-user.target")), "the boot");
}

/** Each machine installs the next version in its own way, while somebody writes. */
async function upgradeAllAtOnce({ shell }: Lab): Promise<void> {
  await makeNextRelease("99.0.0");
  const processIds = () =>
    Promise.all([1, 2, 3].map((id) => shell.run(on(id, `systemctl show -p MainPID parley@${id}`))));
  const before = await processIds();
  const servers = [1, 2, 3].map((id) => `${Machines.address(id)}:7400`).join();
  const flags = `--server ${servers} --ca ca.crt --timeout 60`;
  await shell.run(`${on(1, "cat /var/lib/parley/certs/ca.crt")} >ca.crt
    token=$(${on(1, "cat /var/lib/parley/parley.db-setup.token")})
    parley register --username ann --setup-token="$token" ${flags}
    parley room create attic ${flags}`);

  const sent: string[] = [];
  const writeAndLook = async () => {
    sent.push(`note-${sent.length}`);
    await shell.run(`parley send attic ${sent.at(-1)} ${flags}`);
    const { stdout } = await shell.attempt(`parley status --json ${flags}`);
    const members: { version?: string }[] = stdout === "" ? [] : JSON.parse(stdout).members;
    return members.filter(({ version }) => version === "99.0.0").length === 3;
  };
  await Promise.all([
    ...WAYS.map((way, at) => shell.run(on(at + 1, `cd next\n${installing(way, "99.0.0")}`))),
    until(writeAndLook, "the upgrade", 300_000),
  ]);
  const history = await shell.run(`parley history attic --limit ${sent.length + 10} ${flags}`);
  expect(history.match(/note-\d+/g)).toEqual(sent);
  // Neither apt nor a crash has restarted one out of turn.
  expect(await processIds()).toEqual(before);
}

export function systemdTests(): void {
  test("a service is reset, takes over a lone chat, gets a new address, and is restored", async (context) => {
    const lab = await openLab(context, "moves", [2, 3]);
    const { shell } = lab;
    const MOVE = "docs/operating/move.md";
    const SET_UP = "docs/operating/set-up.md";
    const RESTORE = "docs/operating/restore.md";
    for (const id of [2, 3]) {
      await boot(lab, id);
      await shell.run(on(id, `${installing("With apt")}parley cluster init`));
    }
    const reset = printed(SET_UP, "Undo init or join");
    await shell.run(on(3, reset));
    const [token = "", join = ""] = printed(MOVE, "Move to a new machine").split("\n");
    await shell.run(on(3, join.replace("TOKEN", (await shell.run(on(2, token))).trim())));
    await shell.run(on(2, reset));
    for (const state of ["is-active", "is-enabled"])
      expect(await shell.succeeds(on(2, `systemctl ${state} parley@1`))).toBe(false);

    const ip = `nsenter --net=${lab.networkOf(3)} ip addr`;
    await shell.run(`${ip} flush eth0; ${ip} add ${Machines.address(13)}/24 dev eth0`);
    await shell.run(on(3, printed(MOVE, "Move a server to a new address")));
    await shell.run(`${on(3, "cat /var/lib/parley/certs/ca.crt")} >ca.crt
      curl -fsS --cacert ca.crt https://${Machines.address(13)}:8400/`);
    const restore = `cd /root; parley backup chat.backup; cp /var/lib/parley/sealing.secret .
      parley cluster reset --force
      ${printed(RESTORE, "Restore on new machines")}`;
    expect(await shell.run(on(3, restore))).toMatch(/goes back to.*Server 1 is running/s);
  });

  test("the README's two commands make three services, which serve HTTPS and upgrade themselves", async (context) => {
    const lab = await openLab(context, "init", [1, 2, 3]);
    const { shell } = lab;
    for (const id of [1, 2, 3]) await boot(lab, id);
    for (const [at, way] of WAYS.entries()) await shell.run(on(at + 1, installing(way)));
    const [init = "", join = ""] = printed("README.md", "On real machines").split("\n");

    // These machines have no DNS, so no certificate is ordered.
    const begunMs = performance.now();
    const first = /join (\S+)/.exec(await shell.run(on(1, init)))?.[1] ?? "";
    await shell.run(on(2, join.replace("TOKEN", first)));
    const second = await shell.run(on(2, "parley cluster token"));
    expect(await shell.run(on(3, join.replace("TOKEN", second)))).toContain("Any 1 machine may");
    await context.annotate(`set up in ${Math.round(performance.now() - begunMs)} ms`);
    expect(await shell.run(on(1, init))).toContain("Server 1 is running");
    const page = (id: number) =>
      `curl -fsk -H "Host: chat.example.org" https://${Machines.address(id)}/`;
    for (const id of [1, 2, 3]) {
      expect(await shell.run(page(id))).toContain("<script");
      expect(await shell.run(on(id, `systemd-analyze verify parley@${id}.service 2>&1`))).toBe("");
    }
    await upgradeAllAtOnce(lab);
    for (const id of [1, 2, 3]) expect(await shell.run(page(id))).toContain("<script");
    await shell.run(on(3, "systemctl restart parley@3"));
    await until(() => shell.succeeds(on(3, "parley status --can-stop 1")), "its restart");
    await shell.run(on(2, "dpkg --purge parley-chat; test -s /var/lib/parley/parley.db"));
    expect(await shell.succeeds(page(2))).toBe(false);
  });

  test("the docs lead from npm, apt and tar to three nodes with certificates", async (context) => {
    const lab = await openLab(context, "systemd", [1, 2, 3]);
    const { shell } = lab;
    for (const id of [1, 2, 3]) await boot(lab, id);
    expect(await shell.run(on(1, "node --version"))).toMatch(/^v18\./);

    const begunMs = performance.now();
    for (const [at, way] of WAYS.entries()) {
      await shell.run(on(at + 1, installing(way)));
      expect(await shell.run(on(at + 1, "parley --version"))).toBe(VERSION);
      await shell.run(on(at + 1, `test -s ${NEEDRESTART}`));
    }
    writeFileSync(
      join(shell.dir, "parley.yaml"),
      here(printed(ONE_FILE, "One file for all nodes")),
    );
    await shell.run(
      `timeout 120 bash -ec ${quoted(`${SSH}\n${here(printed(ONE_FILE, "Start three nodes"))}`)}`,
    );
    await context.annotate(
      `installed and started in ${Math.round(performance.now() - begunMs)} ms`,
    );
    await shell.run("parley room create attic; parley send attic hello");

    const curl = (id: number) =>
      `curl -fs --cacert certs/ca.crt https://${Machines.address(id)}:8400`;
    const ready = (id: number) => until(() => shell.succeeds(`${curl(id)}/readyz`), `node ${id}`);
    const show = (id: number, property: string) =>
      shell.run(on(id, `systemctl show --value -p ${property} parley@${id}`));
    for (const id of [1, 2, 3]) {
      await ready(id);
      expect(await shell.run(curl(id))).toContain("<script");
      expect(await shell.run(on(id, `systemd-analyze verify parley@${id}.service 2>&1`))).toBe("");
    }
    await shell.run(
      on(2, "systemd-analyze security --offline=yes --threshold=20 parley@2.service"),
    );
    const mounts = await shell.run(on(2, `cat /proc/${await show(2, "MainPID")}/mounts`));
    expect(mounts).toMatch(/^\S+ \/ \S+ ro,/m);
    await shell.run(on(2, "cd /usr/lib/parley; ls LICENSE node/LICENSE THIRD-PARTY-LICENSES.txt"));

    // A crashed node comes back, and a stopped one ends cleanly.
    await shell.run(on(3, `kill -9 ${await show(3, "MainPID")}`));
    await until(async () => (await show(3, "NRestarts")) === "1", "a restart");
    await ready(3);
    const upgrade = (step: string) =>
      `n=1\n${printed("docs/operating/upgrade.md", step).replace("VERSION", VERSION)}`;
    const wait = here(upgrade("Wait until it can stop"));
    expect(await shell.run(`timeout 120 sh -c ${quoted(wait)}`)).toContain("n1 can stop.");
    await shell.run(on(1, "systemctl stop parley@1"));
    expect(await show(1, "Result")).toBe("success");
    expect(await shell.run(on(1, "journalctl -t parley -n 5"))).toContain('"stopped"');
    await shell.run(on(1, upgrade("Replace the program")));
    await ready(1);

    // Purging stops the node, and keeps the chat.
    await shell.run(on(2, "dpkg --purge parley-chat; test -s /var/lib/parley/node.db"));
    await shell.run(on(2, `test ! -e ${NEEDRESTART}`));
    expect(await shell.succeeds(curl(2))).toBe(false);
    await shell.run("parley send attic again");
    expect(await shell.run("parley history attic")).toMatch(/hello.*again/s);
    expect(await shell.run("parley search helloing --word-forms en")).toContain("hello");
  });
}
