import { Member, messageOf, StatusResponse } from "@parley/protocol";
import { expect, test } from "vitest";
import { Callers, runningAmong } from "./callers.ts";

const member = (id: number, more: Partial<Member> = {}) =>
  messageOf(Member, { id, address: `n${id}`, ...more });

test("only a call after the link has opened counts, also while another member is down", () => {
  const callers = new Callers();
  const missingAt = (nowMs: number, second: Partial<Member>) => {
    const members = [member(1, { healthy: true }), member(2, second), member(3)];
    const status = messageOf(StatusResponse, { nodeId: 1, members });
    return callers.missingIn(status, nowMs).map(({ id }) => id);
  };
  expect(missingAt(0, { healthy: true })).toEqual([2, 3]);
  expect(missingAt(1_000, { healthy: true, lastContactMs: 900 })).toEqual([2, 3]);
  expect(missingAt(2_000, { healthy: true })).toEqual([3]);
  expect(missingAt(3_000, { healthy: false })).toEqual([2, 3]);
  expect(missingAt(4_000, { healthy: true })).toEqual([2, 3]);
});

test("a member is down only if nobody hears from it, and it does not answer", async () => {
  const running = [member(2, { healthy: true }), member(3, { brokenLinkIds: [1] }), member(4)];
  expect(await runningAmong([...running, member(5)], async (at) => at === "n4")).toEqual(running);
});
