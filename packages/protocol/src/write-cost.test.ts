import { expect, test } from "vitest";
import { MemberRole, meanWriteCostMs, roundTripMs, writeCostMs } from "./index.ts";

function member(id: number, measuredMs: Record<number, number>) {
  const roundTrips = Object.entries(measuredMs).map(([peerId, ms]) => ({
    peerId: Number(peerId),
    durationUs: ms * 1_000,
  }));
  return { id, role: MemberRole.MEMBER_ROLE_VOTER, healthy: true, roundTrips };
}

const near = member(1, { 2: 4, 3: 200 });
const busy = member(2, { 1: 30, 3: 200 });
const far = member(3, {});

test("a round trip is the lower of two measurements, and one is enough", () => {
  expect(roundTripMs(busy, near)).toBe(4);
  expect(roundTripMs(far, near)).toBe(200);
  expect(roundTripMs(far, member(4, {}))).toBeUndefined();
});

test("a write goes to the leader, and from there to the nearest healthy majority", () => {
  const all = [near, busy, far];
  expect(all.map((via) => writeCostMs(all, near, via))).toEqual([4, 8, 204]);
  expect(all.map((via) => writeCostMs(all, far, via))).toEqual([400, 400, 200]);
  expect(writeCostMs([near, { ...busy, behind: true }, far], near, near)).toBe(200);
  const down = { ...busy, healthy: false };
  expect(writeCostMs([near, down, far], near, near)).toBe(200);
  expect(writeCostMs([near, down], near, near)).toBeUndefined();
});

test("a witness votes but takes no writes, and a learner does the opposite", () => {
  const meanWith = (role: MemberRole) => meanWriteCostMs([near, { ...busy, role }, far], near);
  expect(meanWith(MemberRole.MEMBER_ROLE_WITNESS)).toBe(104);
  expect(meanWith(MemberRole.MEMBER_ROLE_LEARNER)).toBe(268);
});
