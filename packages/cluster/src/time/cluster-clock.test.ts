// What the servers' clocks say together, whatever one of them says.
import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { PeerLiveness } from "../peers/peer-liveness.ts";
import { ClusterClock } from "./cluster-clock.ts";

const NOW_MS = 1_800_000_000_000;
const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;

/** Server 1 of those whose clocks are wrong by so much; undefined = it has not been heard of. */
function clockAmong(...wrongByMs: readonly (number | undefined)[]) {
  const [own = 0, ...others] = wrongByMs;
  let passedMs = 0;
  const machine = {
    monotonicMs: () => 5_000 + passedMs,
    wallMs: () => NOW_MS + own + passedMs,
    after: () => ({ cancel() {} }),
  };
  const liveness = new PeerLiveness(machine, 1_000);
  for (const [at, by] of others.entries()) {
    if (by !== undefined) liveness.heard(at + 2, NOW_MS + by);
  }
  const members = { raftId: 1, membership: { voters: wrongByMs.map((_, at) => at + 1) } };
  const ports = { clock: machine, machine: { dateMs: NOW_MS - HOUR_MS } };
  const clock = new ClusterClock(fakeNode({ ports, members, liveness }));
  return { clock, pass: (ms: number) => (passedMs += ms) };
}

const wrongBy = (...clocks: readonly (number | undefined)[]) =>
  clockAmong(...clocks).clock.wallMs() - NOW_MS;

test.each([
  [[YEAR_MS, 0, 10], 10],
  [[-YEAR_MS, 0, 10], 0],
  [[0, YEAR_MS, 10], 10],
  [[10, -YEAR_MS, YEAR_MS, 0, 20], 10],
  // Of two that disagree, the one that fits the state's date.
  [[YEAR_MS, 0, undefined], 0],
  [[0, -YEAR_MS, undefined], 0],
  // Nobody else is known.
  [[YEAR_MS], YEAR_MS],
])("clocks that are wrong by %j are together wrong by %i", (clocks, by) => {
  expect(wrongBy(...clocks)).toBe(by);
});

test("time passes while nobody is heard of", () => {
  const { clock, pass } = clockAmong(YEAR_MS, 0, 0);
  pass(HOUR_MS);
  expect(clock.wallMs()).toBe(NOW_MS + HOUR_MS);
});

test("a clock that differs is told of in days, hours or minutes", () => {
  const { clock } = clockAmong(0, 59_000, -3 * HOUR_MS, 400 * 24 * HOUR_MS, 0, 0, 61 * 60_000);
  const told = [1, 2, 3, 4, 7].map((raftId) => clock.differenceOf(raftId));
  expect(told).toEqual(["", "", "3 hours behind", "400 days ahead of", "61 minutes ahead of"]);
  expect(clock.differs(8)).toBe(false);
});
