import { Member, MemberRole, messageOf, RolloutReport } from "@parley/protocol";
import { hasChat, votes } from "@parley/protocol/health";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type ClusterStatus, leaderObstacle, RestartTurns } from "./turns.ts";

const ROLES = {
  v: MemberRole.MEMBER_ROLE_VOTER,
  w: MemberRole.MEMBER_ROLE_WITNESS,
  l: MemberRole.MEMBER_ROLE_LEARNER,
};
const STEP_MS = 100;
const SILENCE_MS = 2_000;
let requests = 0;

class Server {
  readonly blank: Member;
  turns = new RestartTurns(() => ++requests);
  /** By the sender's id. Each link delivers in order, but as late as it likes. */
  readonly links = new Map<number, Member[]>();
  readonly heard = new Map<number, { report: Member; atMs: number }>();
  installedAtMs = 0;
  upAtMs = 0;
  readyAtMs = 0;
  version = "old";
  reason = "";

  constructor(id: number, role: MemberRole) {
    this.blank = messageOf(Member, { id, role, targetRole: role });
  }

  report(nowMs: number): Member {
    const { request, granted } = this.turns;
    const rollout = messageOf(RolloutReport, { request, granted, purpose: "Parley 9" });
    const ready = nowMs >= this.readyAtMs;
    return { ...this.blank, healthy: true, ready, version: this.version, rollout };
  }

  status(all: Server[], leaderId: number, nowMs: number): ClusterStatus {
    const members = all.map((one) => {
      if (one === this) return this.report(nowMs);
      const { report = one.blank, atMs = -SILENCE_MS } = this.heard.get(one.blank.id) ?? {};
      return nowMs - atMs < SILENCE_MS ? report : { ...report, healthy: false, ready: false };
    });
    return { members, nodeId: this.blank.id, leaderId, hasQuorum: true, joint: false };
  }
}

interface Faults {
  /** Until then, links stall for seconds in one direction, and the leader changes. */
  readonly troubleMs?: number;
  readonly dead?: number[];
  /** These never hear each other. */
  readonly unlinked?: number[];
  /** The server that is the nth to restart never comes back. */
  readonly lostRestart?: number;
}

/** Checks the safety rule at each restart. Returns the ids in the order of their restarts. */
function roll(
  roles: string,
  seed: number,
  { troubleMs = 0, dead = [], unlinked = [], lostRestart }: Faults = {},
) {
  let state = seed;
  const random = (bound: number) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % bound;
  };
  const all = [...roles].map((role, at) => new Server(at + 1, ROLES[role as keyof typeof ROLES]));
  const living = all.filter(({ blank }) => !dead.includes(blank.id));
  for (const one of all) one.installedAtMs = 1_000 + random(2) * random(10_000);
  const voters = all.map(({ blank }) => blank).filter(votes);
  const stalledUntilMs = new Map<unknown, number>();
  const order: number[] = [];
  let leaderId = 1;

  const exchangeReports = (from: Server, to: Server, nowMs: number) => {
    if (unlinked.includes(from.blank.id) && unlinked.includes(to.blank.id)) return;
    const link = to.links.get(from.blank.id) ?? [];
    to.links.set(from.blank.id, link);
    if (nowMs >= from.upAtMs) link.push(from.report(nowMs));
    if (nowMs < troubleMs && random(60) === 0) stalledUntilMs.set(link, nowMs + random(6_000));
    if (nowMs < (stalledUntilMs.get(link) ?? 0)) return;
    const report = link.splice(0, random(5)).at(-1);
    if (report !== undefined) to.heard.set(from.blank.id, { report, atMs: nowMs });
  };
  const restart = (one: Server, nowMs: number) => {
    expect(living.filter(({ readyAtMs }) => readyAtMs > nowMs)).toEqual([]);
    const left = voters.filter(({ id }) => id !== one.blank.id && !dead.includes(id));
    if (voters.length > 2) expect(2 * left.length > voters.length && left.some(hasChat)).toBe(true);
    order.push(one.blank.id);
    one.upAtMs = order.length === lostRestart ? Number.POSITIVE_INFINITY : nowMs + random(4_000);
    one.readyAtMs = one.upAtMs + 1 + random(2_000);
    one.version = "new";
    one.turns = new RestartTurns(() => ++requests);
    one.heard.clear();
    one.links.clear();
  };
  for (
    let nowMs = 0;
    nowMs < troubleMs + 90_000 && order.length < living.length;
    nowMs += STEP_MS
  ) {
    if (nowMs < troubleMs && random(50) === 0) leaderId = 1 + random(all.length);
    for (const one of living.filter(({ upAtMs }) => upAtMs <= nowMs)) {
      for (const other of living) if (other !== one) exchangeReports(other, one, nowMs);
      if (random(2) === 0) continue;
      const status = one.status(all, leaderId, nowMs);
      const isPending = one.version === "old" && nowMs >= one.installedAtMs;
      const wantsTurn = isPending && !leaderObstacle(status, ({ version }) => version === "old");
      const turn = one.turns.step(status, wantsTurn, nowMs);
      if (turn === "go") restart(one, nowMs);
      else one.reason = turn?.reason ?? "";
    }
  }
  return { order, reasons: all.map(({ reason }) => reason).join("\n") };
}

const SEEDS = fc.noShrink(fc.noBias(fc.integer({ min: 1, max: 2 ** 30 })));
const forSeeds = (numRuns: number, check: (seed: number) => void) =>
  fc.assert(fc.property(SEEDS, check), { numRuns });

test.for(["v", "vv", "vvv", "vvw", "vvvv", "vvvww", "vvvll"])(
  "P6: all of %s restart, one at a time, however late the reports are",
  (roles) =>
    forSeeds(25, (seed) => {
      expect(roll(roles, seed, { troubleMs: 40_000 }).order).toHaveLength(roles.length);
    }),
);

test("the leader goes last, and a voter that can be spared is not waited for", () =>
  forSeeds(10, (seed) => {
    expect(roll("vvvww", seed, { dead: [2] }).order.slice(3)).toEqual([1]);
  }));

test("P6: nobody restarts if the majority or the data would be lost, and the cause is named", () => {
  expect(roll("vvv", 1, { dead: [3] })).toEqual({
    order: [],
    reasons: expect.stringContaining("n3 can't be reached"),
  });
  expect(roll("vvv", 1, { unlinked: [1, 3] })).toEqual({
    order: [],
    reasons: expect.stringContaining("n2 may not restart: the chat would stop"),
  });
  expect(roll("vvwww", 1, { dead: [2] }).order.toSorted()).toEqual([3, 4, 5]);
});

test("a server that does not come back stops the rollout, even where it could be spared", () =>
  forSeeds(10, (seed) => {
    const { order, reasons } = roll("vvvvv", seed, { troubleMs: 20_000, lostRestart: 2 });
    expect(order).toHaveLength(2);
    expect(reasons).toContain(`n${order[1]} has not come back from its restart with Parley 9`);
  }));

test.for([false, true])("a restart waits for a voter that is behind: %s", (behind) => {
  const members = [1, 2, 3].map((id) =>
    messageOf(Member, {
      id,
      role: ROLES.v,
      healthy: true,
      ready: true,
      behind: behind && id === 1,
    }),
  );
  const status = { members, nodeId: 3, leaderId: 2, hasQuorum: true, joint: false };
  expect(new RestartTurns(() => 1).step(status, true, 0)).toEqual(
    behind ? { reason: "another voter has to catch up first", needsOperator: false } : "go",
  );
});
