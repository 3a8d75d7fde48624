// Three processes, each with a backup folder of its own, so that only gossip coordinates them.
import { spawnSync } from "node:child_process";
import {
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { pooledParley } from "../../harness/command-pool.ts";
import { freePort } from "../../harness/ports.ts";
import { ServerProcess } from "../../harness/server-process.ts";
import { statusOf } from "../../harness/status.ts";
import { until } from "../../harness/until.ts";

const SLOW = { timeout: 300_000 };
const PATIENTLY = { timeout: 120_000, interval: 500 };
const CAN_MOUNT = spawnSync("unshare", ["-rm", "true"]).status === 0;

async function cluster(schedule: string) {
  const dir = mkdtempSync(join(tmpdir(), "parley-schedule-"));
  const ports = [await freePort(), await freePort(), await freePort()];
  const nodes = ports.map((port, at) => ({
    id: at + 1,
    host: "127.0.0.1",
    port,
    http_port: 0,
    db_path: `n${at + 1}/db`,
  }));
  const node = (id: number) => {
    const [config, folder] = [join(dir, `${id}.yaml`), join(dir, `backups${id}`)];
    writeFileSync(config, `nodes: ${JSON.stringify(nodes)}\nbackup: {to: ${folder}, ${schedule}}`);
    const args = ["--id", String(id), "--config", config];
    return Object.assign(new ServerProcess(), {
      args,
      folder,
      address: `127.0.0.1:${ports[id - 1]}`,
    });
  };
  const all = [node(1), node(2), node(3)] as const;
  onTestFinished(async () => {
    await Promise.all(all.map((one) => one.kill()));
    rmSync(dir, { recursive: true });
  });
  const run = (...args: string[]) => pooledParley(args, { cwd: dir, env: { HOME: dir } });
  return { all, run, backups: () => globSync(join(dir, "backups*/*.backup")) };
}

function timeOf(path: string): number {
  return Date.parse(path.replace(/.*(\d{4}-\d\d-\d\dT\d\d)(\d\d)(\d\d)Z.*/, "$1:$2:$3Z"));
}

test("no period gets two backups while their maker dies and returns", {
  ...SLOW,
  tags: "extra",
}, async () => {
  const { all, backups, run } = await cluster("every: 4s, keep: 100");
  const [first, , third] = all;
  const twoMore = async (where = "") => {
    const count = () => backups().filter((path) => path.startsWith(where)).length;
    const before = count();
    await until(() => count() >= before + 2, "two more backups");
  };
  for (const one of all) one.run(one.args);
  await twoMore(first.folder);
  // A backup that only a dead node knows of, on its own disk, is rightly made again.
  await until(async () => {
    const maker = (await statusOf(third.address))?.members.find(({ id }) => id === 1);
    return (maker?.storage?.backup?.lastAtMs ?? 0) >= Math.max(...backups().map(timeOf));
  }, "a peer has heard of the last one");
  await first.kill();
  await twoMore();
  expect((await run("status", "--server", third.address)).stdout).toMatch(
    /last backup \d+ m?s ago/,
  );
  first.run(first.args);
  await twoMore(first.folder);
  const periods = backups().map((path) => Math.floor(timeOf(path) / 4_000));
  expect(periods).toEqual([...new Set(periods)]);
});

test("a restarted cluster remembers its backup, unless that is dated in the future", {
  ...SLOW,
  tags: "extra",
}, async () => {
  const { all, backups } = await cluster("every: 366 days");
  const restart = async () => {
    await Promise.all(all.map((one) => one.kill()));
    for (const one of all) one.run(one.args);
  };
  await restart();
  await until(() => backups().length > 0, "a backup");
  const [made = ""] = backups();
  await restart();
  const known = async () =>
    (await statusOf(all[2].address))?.members.map(({ storage }) => storage?.backup?.lastAtMs);
  await expect.poll(known, { timeout: 60_000, interval: 300 }).toEqual(all.map(() => timeOf(made)));
  expect(backups()).toEqual([made]);
  renameSync(made, made.replace(/\d{4}(?=-\d\d-\d\dT)/, "2999"));
  await restart();
  await until(() => backups().length === 2, "another backup");
  expect(all.some((one) => one.says("is dated in the future"))).toBe(true);
});

test.skipIf(!CAN_MOUNT)(
  "a full folder keeps its backups, and another node takes over",
  SLOW,
  async () => {
    const { all, backups, run } = await cluster("every: 2s, keep: 100");
    const [first, ...others] = all;
    mkdirSync(first.folder);
    const mount = ["-rm", "sh", "-c", 'mount -t tmpfs -o size=16m tmpfs "$0" && exec "$@"'];
    first.run(first.args, { node: ["unshare", ...mount, first.folder, process.execPath] });
    for (const one of others) one.run(one.args);
    await until(() => first.says("backed up to"), "a backup");
    const mounted = `/proc/${first.pid}/root${first.folder}`;
    const fill = () => writeFileSync(join(mounted, "filler"), Buffer.alloc(16 * 1024 ** 2));
    expect(fill).toThrow("ENOSPC");
    await until(() => first.says("is full"), "a full folder");
    const before = backups().length;
    await until(() => backups().length > before, "a backup elsewhere");
    const status = async () => (await run("status", "--server", others[1].address)).stdout;
    await expect.poll(status).toMatch(/n1: .*is full. It needs space/);
    const made = first.output.flatMap(
      (line) => /backed up to \S+\/([\w.-]+)/.exec(line)?.[1] ?? [],
    );
    expect(made).not.toEqual([]);
    await expect.poll(() => readdirSync(mounted).sort()).toEqual([...made, "filler"].sort());
  },
);

test("P16: a survivor knows the last backup, and that its file is gone", SLOW, async () => {
  const { all, backups, run } = await cluster("every: 366 days");
  for (const one of all) one.run(one.args);
  await until(() => backups().length > 0, "a backup");
  const maker = all.find(({ folder }) => backups()[0]?.startsWith(folder)) ?? all[0];
  const doctor = async () => (await run("cluster", "doctor", "--server", maker.address)).stdout;
  const status = async () => (await run("status", "--server", maker.address)).stdout;
  const powerCut = async () => {
    await Promise.all(all.map((one) => one.kill()));
    maker.run(maker.args);
  };
  await expect.poll(doctor, PATIENTLY).toContain("Any 1 machine may fail");
  await powerCut();
  await expect.poll(status, PATIENTLY).toMatch(/no majority.*last backup \d+ m?s ago/s);
  expect(await doctor()).toMatch(/^warn crashes: n\d restarted/m);
  await maker.stop();
  for (const path of backups()) rmSync(path);
  await powerCut();
  await expect.poll(status, PATIENTLY).toMatch(/The backup of .* is gone .* No other is there/);
});

test.skipIf(!CAN_MOUNT)("P16: a standby that could not write a backup is named", SLOW, async () => {
  const { all, run } = await cluster("every: 366 days");
  const [first, second, third] = all;
  mkdirSync(third.folder);
  const mount = ["-rm", "sh", "-c", 'mount -t tmpfs -o ro tmpfs "$0" && exec "$@"'];
  for (const one of [first, second]) one.run(one.args);
  third.run(third.args, { node: ["unshare", ...mount, third.folder, process.execPath] });
  const doctor = async () => (await run("cluster", "doctor", "--server", first.address)).stdout;
  await expect.poll(doctor, PATIENTLY).toMatch(/backups: n3.*EROFS.*ReadWritePaths=/);
});
