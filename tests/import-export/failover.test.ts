// An import and an export on three servers, while processes are killed and disks run full.
import { join } from "node:path";
import { ChatExport } from "@parley/client/export";
import { askStatus } from "@parley/command/cluster-client";
import { expect, onTestFinished, test } from "vitest";
import { signedUp } from "../apps/workspace.ts";
import { ParleyProcess } from "../harness/command.ts";
import { busyWorkspace, writeZip } from "../harness/slack-export.ts";
import { canMount, IDS, ThreeServers } from "../harness/three-servers.ts";
import { FREQUENTLY, until } from "../harness/until.ts";

const SLOW = { timeout: 400_000 };
const COUNTS = { messages: 10_000, replies: 2_000, reactions: 2_000 };

async function scene(hasSmallDisks = false) {
  const three = await ThreeServers.prepare();
  onTestFinished(() => three.close());
  if (hasSmallDisks) three.mountDisks();
  await three.startReady();
  const servers = IDS.map((id) => three.grpc(id));
  const ann = await signedUp(servers, "ann");
  onTestFinished(() => ann.close());
  const zip = await writeZip(
    join(three.dir, "slack.zip"),
    busyWorkspace(COUNTS.messages, (at) => `number ${at}`),
  );
  const env = { PARLEY_SERVER: servers.join(), PARLEY_TOKEN: ann.token, XDG_STATE_HOME: three.dir };
  const stored = async () =>
    (await ann.call("listRooms", { public: true })).rooms.reduce(
      (sum, { lastSeq }) => sum + lastSeq,
      0,
    );
  /** Resolves once it has stored something new. */
  const begin = async () => {
    const before = await stored();
    const running = new ParleyProcess(["import", "slack", zip, "--no-files", "--json"], { env });
    onTestFinished(() => running.end("SIGKILL"));
    await expect.poll(stored, FREQUENTLY).toBeGreaterThan(before + 500);
    return running;
  };
  return { three, ann, stored, begin };
}

test("an import is killed and loses its leader, and so does the export", {
  ...SLOW,
  tags: "extra",
}, async () => {
  const { three, ann, stored, begin } = await scene();
  const killLeader = async () => {
    const id = await three.leader();
    await three.servers[id].kill();
    return id;
  };
  await (await begin()).end("SIGKILL");
  const second = await begin();
  const dead = await killLeader();
  expect(await stored()).toBeLessThan(COUNTS.messages);
  expect(await second.ended, second.output).toBe(0);
  expect(JSON.parse(second.stdout)).toMatchObject({ ...COUNTS, changed: 0, skipped: [] });
  await three.startReady([dead]);

  const chat = new ChatExport(ann, { everything: true, emojiNames: {} });
  const chunks: Uint8Array[] = [];
  for await (const chunk of chat.bytes())
    if (chunks.push(chunk) === 50) await three.startReady([await killLeader()]);
  expect(chunks.length).toBeGreaterThan(100);
  expect(chat.counts).toMatchObject(COUNTS);
  // A formatted message has its words again in its blocks.
  const ownText = /(?<!"type":"text",)"text":"[^"]*number (\d+)/g;
  const numbers = [...String(Buffer.concat(chunks)).matchAll(ownText)].map(([, it]) => Number(it));
  expect(new Set(numbers).size).toBe(COUNTS.messages);
  // Each room has five hundred.
  expect(numbers.filter((number, at) => at % 500 > 0 && number <= (numbers[at - 1] ?? 0))).toEqual(
    [],
  );
  await until(async () => (await three.run("verify --deep")).code === 0, "equal states");
});

test.skipIf(!canMount)(
  "full disks stop an import, which goes on once there is room",
  { ...SLOW, tags: "extra" },
  async () => {
    const { three, ann, stored, begin } = await scene(true);
    const first = await begin();
    first.child.kill("SIGSTOP");
    for (const id of IDS) three.leaveFree(id, 30 * 2 ** 20);
    const takesWrites = () =>
      ann.call("setDigest", {}, { deadlineMs: 2_000 }).then(
        () => true,
        () => false,
      );
    await until(async () => {
      const { members } = await askStatus(three.grpc(1), { timeoutMs: 30_000 });
      return members.every(({ storage }) => storage?.diskLow);
    }, "the servers to notice");
    expect(await takesWrites()).toBe(false);
    first.child.kill("SIGCONT");
    expect(await first.ended).not.toBe(0);
    expect(first.output).toMatch(/disk.*goes on from here/);
    for (const id of IDS) three.leaveFree(id, 2 ** 30);
    await until(takesWrites, "the servers to have room");
    expect(await (await begin()).ended).toBe(0);
    await until(async () => (await stored()) === COUNTS.messages, "every message, once");
  },
);
