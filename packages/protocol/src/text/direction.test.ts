import { expect, test } from "vitest";
import { directionOf, parse } from "./index.ts";

test.each([
  ["Acme وافقت على العرض", "rtl"],
  ["He said שלום to me", "ltr"],
  ["שלום Ann", "rtl"],
  ["Hello עולם", "ltr"],
  ["@room @bob, #sales :party: مرحبا", "rtl"],
  ["`npm run build` https://example.org www.example.org ann@example.org مرحبا", "rtl"],
  ["[the whole plan](https://example.org) مرحبا", "ltr"],
  ["- one\n- אחת\n- שתיים", "rtl"],
  ["@bob 12 ١٢ 🎉", undefined],
])("%j runs %s", (body, direction) => {
  expect(directionOf(parse({ body }))).toBe(direction);
});
