// One node's deliveries under a virtual clock.
import { expect, test } from "vitest";
import { LoneHost } from "../test/lone-host.ts";
import { type DeliveryRules, deliveryJob } from "./deliveries.ts";
import { JobRunner } from "./runner.ts";
import type { Attempt, Task } from "./task.ts";

const SENT = { result: "sent" };
const BUSY = { result: "busy", problem: "it is busy", retryAfterMs: 0 };
const NEVER = new Promise<never>(() => {});

/** `answer` says how each attempt ends. */
function scene(
  answer: (task: Task) => Attempt | undefined | Promise<Attempt>,
  more?: Partial<DeliveryRules<Task, Attempt>>,
) {
  const host = new LoneHost();
  const tasks: Task[] = [];
  const tried: (Task & { atMs: number })[] = [];
  const job = deliveryJob<Task, Attempt>(
    {
      name: "letters",
      plural: "letters",
      hasWork: () => true,
      waitingMax: 3,
      find: async (after, upToRevision) => ({
        tasks: tasks.filter(({ revision }) => after < revision && revision <= upToRevision),
        upToRevision,
      }),
      async attempt(task) {
        tried.push({ ...task, atMs: host.clock.monotonicMs() });
        return answer(task);
      },
      ...more,
    },
    host.cursors,
  );
  const runner = new JobRunner([job], host);
  const add = (lane: number, destination = "a") => {
    host.appliedRevision += 1;
    tasks.push({ lane, destination, revision: host.appliedRevision });
    return host.appliedRevision;
  };
  const revisions = () => tried.map(({ revision }) => revision);
  return {
    host,
    clock: host.clock,
    runner,
    add,
    tried,
    revisions,
    status: () => runner.status()[0],
  };
}

test("the next turn repeats only what was in flight, however far other lanes have got", async () => {
  let isSilent = true;
  const { host, clock, add, revisions } = scene(({ lane }) =>
    lane === 1 && isSilent ? NEVER : SENT,
  );
  const [silent, behind, first, second] = [add(1), add(1), add(2), add(2)];
  await clock.advance(3_000);
  expect(revisions()).toEqual([silent, first, second]);
  isSilent = false;
  host.term += 1;
  await clock.advance(3_000);
  expect(revisions().slice(3)).toEqual([silent, behind]);
});

test("a lane waits until the end of its last task is stored", async () => {
  const { host, clock, add, revisions } = scene(() => SENT);
  await clock.advance(500);
  host.canWrite = false;
  const [first, second] = [add(1), add(1)];
  await clock.advance(10_000);
  expect(revisions()).toEqual([first]);
  host.canWrite = true;
  await clock.advance(1_000);
  expect(revisions()).toEqual([first, second]);
});

test("the cursor does not pass a task that a turn has left", async () => {
  const late = Promise.withResolvers<Attempt>();
  const { host, clock, add } = scene(({ lane }) => (lane === 1 ? BUSY : late.promise));
  add(2);
  const left = add(1);
  await clock.advance(1_500);
  host.leaderId = 2;
  await clock.advance(3_000);
  late.resolve(SENT);
  await clock.advance(1_000);
  expect(host.advances.length).toBeGreaterThan(0);
  for (const { revision } of host.advances) expect(revision).toBeLessThan(left);
});

test("P11: retries pause for longer and longer, or as asked, and then end", async () => {
  const asked = [0, 10_000, 86_400_000];
  const { host, clock, add, tried, status } = scene(() => ({
    ...BUSY,
    retryAfterMs: asked.shift() ?? 0,
  }));
  add(1);
  await clock.advance(3_600_000);
  const pauses = tried.slice(1).map(({ atMs }, at) => (atMs - (tried[at]?.atMs ?? 0)) / 1_000);
  expect(pauses).toEqual([1, 10, 900, 60, 120]);
  expect(status()).toMatchObject({ waiting: 0, attempts: new Map([["busy", 6]]) });
  // The second and third came within a minute of the first.
  expect(host.log).toEqual(Array(4).fill("warn letters: it is busy"));
});

test("an attempt that rejects is tried again, and a task that is no longer due is not", async () => {
  const { host, clock, add, tried } = scene(() =>
    tried.length === 1 ? Promise.reject(new Error("no disk")) : undefined,
  );
  add(1);
  await clock.advance(60_000);
  expect(tried).toHaveLength(2);
  expect(host.log).toEqual(["warn letters: letters are delayed: no disk"]);
});

test("P11: a full lane drops its oldest tasks", async () => {
  const { clock, add, revisions, status } = scene(() => SENT);
  const all = Array.from({ length: 6 }, () => add(1));
  await clock.advance(2_000);
  expect(revisions()).toEqual([all[0], ...all.slice(3)]);
  expect(status()?.attempts.get("dropped")).toBe(2);
});

test("P11: attempts in flight are bounded, and a silent destination delays no other", async () => {
  const { clock, add, tried, status } = scene(() => NEVER);
  for (let lane = 1; lane <= 300; lane += 1) add(lane, "silent");
  add(301, "other");
  await clock.advance(2_000);
  expect(tried).toHaveLength(17);
  for (let lane = 302; lane <= 600; lane += 1) add(lane, `host ${lane}`);
  await clock.advance(2_000);
  expect(tried).toHaveLength(256);
  expect(status()?.waiting).toBe(600);
});

test("P11: a new leader gives up what is too far back", async () => {
  const { host, clock, add, revisions } = scene(() => SENT);
  add(1);
  const recent = add(2);
  host.appliedRevision += 49_999;
  await clock.advance(2_000);
  expect(revisions()).toEqual([recent]);
});

test("the cursor follows a chat without tasks, but an idle cluster writes nothing", async () => {
  const { host, clock } = scene(() => SENT);
  host.appliedRevision = 5_000;
  await clock.advance(600_000);
  expect(host.advances).toEqual([{ revision: 5_000, lanes: [] }]);
});

test("a stopped runner begins nothing, and leaves no timer", async () => {
  const { clock, add, tried, runner } = scene(() => BUSY);
  add(1);
  await clock.advance(500);
  await clock.finish(runner.stop(1_000));
  expect([clock.armed, tried.length]).toEqual([0, 1]);
});
