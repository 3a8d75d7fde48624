// The chat against real processes that die.
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { ParleyProcess } from "../../../../tests/harness/command.ts";
import { DevCluster } from "../../../../tests/harness/dev-cluster.ts";
import { leaderSeenBy } from "../../../../tests/harness/status.ts";
import { until } from "../../../../tests/harness/until.ts";

let cluster: DevCluster;
beforeEach(() => {
  cluster = new DevCluster();
});
afterEach(async () => await cluster.destroy());

const PATIENT = { timeout: 180_000 };
/** A machine that is busy with other tests may take long to connect. */
const ACCOUNT = ["--username", "fay", "--password", "correct horse", "--timeout", "60"];

/** A command with its own state folder, so that nothing of the machine's user is touched. */
function parley(...args: string[]) {
  const PARLEY_SERVER = cluster.addresses.join(",");
  const env = { XDG_STATE_HOME: join(cluster.dir, "state"), PARLEY_SERVER };
  const started = new ParleyProcess(args, { env });
  onTestFinished(() => started.end("SIGKILL"));
  return started;
}

function chat(...args: string[]) {
  return parley("chat", ...ACCOUNT, ...args);
}

/** Resolves when `pattern` is on its output; a failure shows what was there instead. */
async function says(process: ParleyProcess, pattern: RegExp): Promise<void> {
  try {
    await until(() => pattern.test(process.output), String(pattern));
  } catch (cause) {
    throw new Error(`${String(cause)}; it said:\n${process.output}`);
  }
}

it(
  "P1: what could not be sent outlives the chat, and leaves once with the next one",
  PATIENT,
  async () => {
    await cluster.launch("--nodes", "1");
    const first = chat("--register");
    first.type("/create notes");
    first.type("before");
    await says(first, /#1 fay: before/);
    await cluster.control("kill", 1);
    await says(first, /-- reconnecting/);
    first.type("kept");
    first.type("/quit");
    expect(await first.ended).toBe(0);
    expect(first.output).toMatch(/1 message is unsent: kept/);

    await cluster.control("restart", 1);
    // A chat that is starting gives up on a dead address after a few seconds.
    await until(async () => (await leaderSeenBy(cluster.node(1).grpc)) === 1, "it serves");
    const second = chat();
    await says(second, /#2 fay: kept/);
    second.type("/history");
    second.type("/quit");
    expect(await second.ended).toBe(0);
    expect(second.output).not.toMatch(/#3/);
  },
);

it("P7: goes on through the death of the leader, without an error", PATIENT, async () => {
  await cluster.launch("--nodes", "3");
  const talk = chat("--register");
  talk.type("/create lobby");
  let seq = 0;
  const sayAndSee = async (text: string) => {
    seq += 1;
    talk.type(text);
    await until(() => talk.output.includes(`#${seq} fay: ${text}`), text);
  };
  await sayAndSee("hello");
  for (let round = 1; round <= 3; round += 1) {
    let leader = 0;
    await until(async () => {
      const status = await cluster.control("status");
      leader = status.ok ? Number(status.leader) : 0;
      return leader > 0;
    }, "a leader");
    expect(await cluster.control("kill", leader)).toMatchObject({ ok: true });
    await sayAndSee(`node ${leader} died`);
    await cluster.control("restart", leader);
    await sayAndSee(`node ${leader} is back`);
  }
  talk.type("/quit");
  expect(await talk.ended).toBe(0);
  expect(talk.output).not.toMatch(/Not sent|error/i);
});

it("P6: without a majority a change is refused soon, and not made later", {
  ...PATIENT,
}, async () => {
  await cluster.launch("--nodes", "3");
  const talk = chat("--register");
  const gus = ["--username", "gus", "--password", "correct horse", "--timeout", "60"];
  expect(await parley("register", ...gus).ended).toBe(0);
  talk.type("/dm gus hello, gus");
  await says(talk, /#1 fay: hello, gus/);
  talk.type("/create lobby");
  talk.type("hello");
  await says(talk, /#1 fay: hello( {2}sent)?\n/);
  for (const node of [2, 3]) await cluster.control("kill", node);
  // A request in flight to a dying node may have been executed, so it can't be refused quickly.
  await says(talk, /-- read-only/);
  talk.type("/react 1 🎉");
  await says(talk, /can't reach a majority; nothing was sent/);
  // A conversation that is there opens all the same, and what is written in it waits.
  talk.type("/dm gus");
  talk.type("between us");
  talk.type("/unsent");
  await says(talk, /\[@gus\] between us {2}waiting/);
  for (const node of [2, 3]) await cluster.control("restart", node);
  await says(talk, /#2 fay: between us/);
  talk.type("/join lobby");
  talk.type("later");
  await says(talk, /#2 fay: later/);
  talk.type("/react 1 👍");
  await says(talk, /you reacted 👍 to #1\n/);
  talk.type("/quit");
  expect(await talk.ended).toBe(0);
  expect(talk.output).not.toContain("🎉");
});
