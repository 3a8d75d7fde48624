import * as fc from "fast-check";
import { expect, test } from "vitest";
import { durationMs, UNIT_MS } from "./duration.ts";

const { s, m, h, d } = UNIT_MS;

test.each([
  [300, ["300ms", "300 msec", "0.3s"]],
  [90 * s, ["90s", "90 Seconds", "1m30s", "1.5min"]],
  [90 * m, ["90m", "90M", "1h30m", "1 hour 30 minutes", "1 hour, 30 mins", "an hour and 30 min"]],
  [2 * h, ["2h", "2 h", " 2 Hours ", "2hrs", "２ｈ", "2\u00a0hours"]],
  [7 * d, ["7d", "1w", "1 week", "a week", "One Week"]],
  [90 * d, ["3 months", "3mo"]],
  [365 * d, ["1y", "a year"]],
  [0, ["0h"]],
  [undefined, ["", "h", "2", "-1h", "1h30", "1,5h", "1h,", "1h and", "am", "2 weeks ago", "1e3s"]],
])("%s ms", (ms, texts) => {
  for (const text of texts) expect(durationMs(text), text).toBe(ms);
});

test("parts add up, and no text gives anything but whole milliseconds", async () => {
  const part = fc.tuple(fc.nat(9_999), fc.constantFrom(...Object.entries(UNIT_MS)));
  await fc.assert(
    fc.property(fc.array(part, { minLength: 1, maxLength: 4 }), (parts) => {
      const text = parts.map(([count, [name]]) => `${count}${name}`).join(" ");
      expect(durationMs(text)).toBe(parts.reduce((sum, [count, [, ms]]) => sum + count * ms, 0));
    }),
    { seed: 1 },
  );
  const unit = fc.constantFrom("1", "99999999", ".", " ", ",", "-", "a", "and", "m", "o", "s", "y");
  await fc.assert(
    fc.property(fc.string({ unit }), (text) => {
      const ms = durationMs(text) ?? 0;
      expect(Number.isInteger(ms) && ms >= 0).toBe(true);
    }),
    { seed: 1, numRuns: 1_000 },
  );
});
