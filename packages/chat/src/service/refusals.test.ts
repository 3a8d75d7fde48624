import { ParleyError } from "@parley/protocol";
import { expect, test } from "vitest";
import { World } from "../../test/support/server-world.ts";
import { Refusals } from "./limits.ts";

test("all refusals are counted; the log tells of the node's own limits, once in ten seconds each", async () => {
  const { clock } = await World.start();
  const log: [fields: object, message: string][] = [];
  const warn = (fields: object, message: string) => void log.push([fields, message]);
  const quiet = () => {};
  const refusals = new Refusals({ debug: quiet, info: quiet, warn, error: quiet }, clock);
  for (let at = 0; at < 1_000; at += 1) {
    refusals.count(new ParleyError("OVERLOADED", "too many sessions"));
    refusals.count(new ParleyError("NOT_A_MEMBER", "not for you"));
  }
  refusals.count(new ParleyError("RATE_LIMITED", "too fast"));
  expect(refusals.byReason.get("OVERLOADED")).toBe(1_000);
  expect(refusals.byReason.get("NOT_A_MEMBER")).toBe(1_000);
  expect(log.map(([, message]) => message)).toEqual([
    "refused a client: too many sessions",
    "refused a client: too fast",
  ]);
  await clock.advance(10_000);
  refusals.count(new ParleyError("OVERLOADED", "too many sessions"));
  expect(log.at(-1)?.[0]).toEqual({ reason: "OVERLOADED", unsaid: 999 });
});
