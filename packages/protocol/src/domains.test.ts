import { domainToASCII } from "node:url";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { domainKey, emailKey } from "./domains.ts";

test.each([
  ["Ann@Example.ORG.", "ann@example.org"],
  ["ann@BÜCHER.example", "ann@xn--bcher-kva.example"],
  ["ann@XN--BCHER-KVA.example.", "ann@xn--bcher-kva.example"],
  ["ann@Пример.РФ", "ann@xn--e1afmkfd.xn--p1ai"],
  ["ann@例え。jp", "ann@xn--r8jz45g.jp"],
])("%s is compared as %s", (typed, key) => {
  expect(emailKey(typed)).toBe(key);
});

test.each([
  ["a@straße.example", "a@strasse.example"],
  ["a@ex\u0430mple.org", "a@example.org"],
  ["a@xn--example-.org", "a@example.org"],
  ["a@example.org..", "a@example.org"],
  ["\u212aim@example.org", "kim@example.org"],
  ["Ä@example.org", "ä@example.org"],
])("%s is not %s", (one, other) => {
  expect(emailKey(one)).not.toBe(emailKey(other));
});

test("two letters are the same only where they are for browsers", () => {
  const domains = Array.from({ length: 0x2200 }, (_, code) => `a${String.fromCharCode(code)}.org`);
  const pairs = [...Map.groupBy(domains, domainKey)].filter(([, all]) => all.length > 1);
  expect(pairs.length).toBeGreaterThan(150);
  for (const [key, all] of pairs) expect(all.map((one) => domainToASCII(one))).toEqual([key, key]);
});

test("any text has a key, which is its own key", async () => {
  const property = fc.property(
    fc.string({ unit: "binary", maxLength: 300, size: "max" }),
    (text) => {
      expect(domainKey(domainKey(text))).toBe(domainKey(text));
    },
  );
  await fc.assert(property);
});
