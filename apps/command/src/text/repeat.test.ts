import { expect, test } from "vitest";
import { describeRepeat, parseEvery } from "./repeat.ts";

test.for([
  ["day", "every day"],
  ["weekday", "every weekday"],
  ["Thursday,mon", "every Mon, Thu"],
  ["1st", "every month on day 1"],
  ["31st", "every month on day 31 (or its last)"],
] as const)("--every %s", ([flag, said]) => {
  const repeat = { ...parseEvery(flag), minute: 570, timeZone: "UTC" };
  expect(describeRepeat(repeat)).toBe(`${said} at 09:30 in UTC`);
});

test.for(["", "2", "0th", "32nd", "week", "month", "t", "mon,1st", "2nd monday"])(
  "--every '%s' is refused",
  (flag) => expect(() => parseEvery(flag)).toThrow("Expected day"),
);
