import { expect, test } from "vitest";
import { MemberRole } from "./index.ts";
import { cheaperLeaders } from "./placement.ts";

/** Voters on a line, so many milliseconds of round trip from its start. */
function votersAt(placesMs: readonly number[], down: readonly number[]) {
  return placesMs.map((ownMs, at) => ({
    id: at + 1,
    role: MemberRole.MEMBER_ROLE_VOTER,
    healthy: !down.includes(at + 1),
    roundTrips: placesMs.map((ms, peer) => ({
      peerId: peer + 1,
      durationUs: 1_000 * Math.abs(ms - ownMs),
    })),
  }));
}

test.for([
  ["it is far from two that are close", [0, 204, 200], [], [3, 2]],
  ["it is one of the two", [0, 4, 200], [], []],
  ["the gain is a few milliseconds", [0, 12, 13], [], []],
  ["the gain is a small share", [0, 100, 200], [], []],
  ["the gain needs a member that is down", [0, 200, 204], [3], []],
  ["the gain lasts only while members are down", [0, 1, 2, 100, 200], [2, 3], []],
  [
    "there is a gain with and without the member that is down",
    [0, 200, 201, 203, 1],
    [5],
    [3, 2, 4],
  ],
] as const)("the better leaders than node 1, if %s", ([, placesMs, down, expected]) => {
  expect(cheaperLeaders(votersAt(placesMs, down), 1).map(({ id }) => id)).toEqual(expected);
});
