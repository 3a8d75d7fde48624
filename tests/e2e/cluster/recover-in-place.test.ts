// `cluster recover` after `init`. tests/manual/worst-day.test.ts has it as root, with services.
import { randomInt } from "node:crypto";
import { cpSync, globSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ParleyProcess } from "../../harness/command.ts";
import { Crowd } from "../../harness/crowd.ts";
import { flipBit, loseChat, segmentWith } from "../../harness/damage.ts";
import { DirectNode } from "../../harness/direct-node.ts";
import { ManagedServer } from "../../harness/managed-server.ts";
import { checkHistory } from "../../harness/oracle.ts";
import { printed } from "../../harness/pages.ts";
import { until } from "../../harness/until.ts";

const dbPathOf = ({ dir }: ManagedServer): string => join(dir, "parley.db");

/** Takes the manual's steps to read the chat in the folder `old`. Resolves once it is served. */
async function serveCopy(machine: ManagedServer, old: string, host: string): Promise<void> {
  const config = join(machine.dir, "../copy.yaml");
  const block = (index: number): string =>
    printed("docs/operating/repair.md", "An old server comes back", index)
      .replaceAll("OLD", old)
      .replaceAll("127.0.0.1", host)
      .replaceAll("copy.yaml", config);
  writeFileSync(config, block(0));
  const [recover = [], serve = []] = block(1)
    .split("\n")
    .map((line) => line.split(" ").slice(1));
  const made = await machine.run(...recover);
  expect(made, made.output).toMatchObject({ code: 0 });
  const copy = new ParleyProcess(serve);
  onTestFinished(() => copy.end("SIGKILL"));
  await until(() => copy.output.includes('"event":"serving"'), "the copy to serve");
}

test.runIf(process.platform === "linux")(
  "P9: with an entry damaged on every disk, a recovery keeps all before it, also if it is killed",
  { timeout: 600_000, tags: "extra" },
  async () => {
    const network = `127.${randomInt(1, 255)}.${randomInt(256)}.`;
    const address = (n: number): string => `${network}${n}:7400`;
    // Only `init` and `join` take the address.
    const all = [new ManagedServer([]), new ManagedServer([]), new ManagedServer([])] as const;
    const [one, two, three] = all;
    onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail") console.error(...all.map(({ log }) => log.slice(-2_000)));
      await Promise.all(all.map((server) => server.destroy()));
    });
    await one.setUp("init", "--listen", address(1));
    const firstToken = await one.token();
    await two.setUp("join", firstToken, "--listen", address(2));
    await three.setUp("join", await one.token(), "--listen", address(3));
    const tls = { ca: one.read("certs/ca.crt") };
    const few = { writers: 1, subscribers: 0, rooms: 1 };
    const crowd = await Crowd.gather({ servers: [address(1)], tls, ...few });
    onTestFinished(() => crowd.close());
    await crowd.progress(20);
    await crowd.finishWriting();
    const kept = crowd.acknowledged.toSorted((x, y) => x.seq - y.seq);
    const stored = (body: string) =>
      until(() => all.every((each) => segmentWith(dbPathOf(each), body)), "all to store it");
    // Damage takes a whole write, so the message that is lost must share its own with no other.
    await stored(kept.at(-1)?.body ?? "");
    const lost = "the last message";
    const sender = new DirectNode(address(1), crowd.token, tls);
    onTestFinished(() => sender.close());
    const roomId = crowd.roomIds[0] ?? 0;
    expect(await sender.send({ roomId, body: lost, clientMessageId: "last" })).toBeNull();
    await stored(lost);
    expect((await two.ask("recover", "--dry-run")).stderr).toContain("has a majority");
    await crowd.close();

    await Promise.all(all.map((server) => server.kill()));
    cpSync(one.dir, `${one.dir}-whole`, { recursive: true });
    for (const server of all) {
      flipBit(dbPathOf(server), lost);
      loseChat(dbPathOf(server));
    }
    await Promise.all(all.map((server) => server.restart()));
    const status = async (): Promise<string> => (await two.ask("status")).output;
    await until(async () => (await status()).includes("no server has all entries"), "the verdict");
    expect((await two.ask("recover", "--dry-run")).stderr).toMatch(/HAS LOST SOME.*n1 still runs/s);

    await two.kill();
    const hasBegun = (): boolean =>
      globSync("{recovery-draft,set-aside}-*", { cwd: two.dir }).length > 0;
    await two.interrupt(hasBegun, "recover", "--yes");
    expect(await two.setUp("recover", "--yes")).toContain(`It listens only on ${network}2.`);
    const reader = new DirectNode(address(2), crowd.token, tls);
    onTestFinished(() => reader.close());
    const history = await reader.wholeHistory(roomId);
    expect(history).toHaveLength(kept.length);
    expect(checkHistory(history, kept, "recovered")).toEqual([]);
    expect(await two.restart()).toContain("is left as it is");

    expect((await three.ask("recover", "--dry-run")).stderr).toContain("no member of it");
    await three.kill();

    // An old server comes back without a reset, and its disk has the message that was given up.
    await one.kill();
    rmSync(one.dir, { recursive: true });
    renameSync(`${one.dir}-whole`, one.dir);
    await one.restartAsPlanned(1);
    const oldStatus = async (): Promise<string> => (await one.ask("status")).output;
    await until(async () => (await oldStatus()).includes("n2 now belongs to another"), "n1 to see");
    expect(await oldStatus()).not.toMatch(/Start|start or replace/);
    expect((await two.ask("doctor")).output).toContain(`keeps calling: n1 at ${address(1)}.`);
    expect((await one.ask("recover", "--dry-run")).stderr).toMatch(
      /n1's disk.*log up to index.*no member of it.*may hold messages/s,
    );
    // The recovered server is not told to reset if it is started as it first was.
    expect(await two.setUp("join", firstToken)).toContain("Server 2 has joined");
    const token = await two.token();
    expect(await one.setUp("join", token)).toContain("belongs to another cluster");
    const { stdout } = await one.ask("reset");
    expect(stdout).toContain("may hold messages");
    await serveCopy(one, /now in (\S+)\. /.exec(stdout)?.[1] ?? "", `${network}9`);
    const inCopy = new DirectNode(`${network}9:7500`, crowd.token);
    onTestFinished(() => inCopy.close());
    expect((await inCopy.wholeHistory(roomId)).at(-1)?.body).toBe(lost);
    expect((await fetch(`http://${network}9:8500/`)).status).toBe(200);
    await until(async () => !(await status()).includes("keeps calling"), "the warning to end");

    expect((await three.ask("reset")).stdout).toContain(`--listen ${address(3)}`);
    expect(await three.setUp("join", token)).toMatch(
      new RegExp(`Server 4 has joined.*It listens only on ${network}3\\.`, "s"),
    );
    expect(await three.restart()).toContain("Server 4 has joined");
    const replaced = await three.ask("replace-server", "2", "4");
    expect(replaced, replaced.output).toMatchObject({ code: 0 });
  },
);
