import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodePart, detectEncoding } from "./text-parts.ts";

const ENCODERS = {
  "utf-8": (text: string) => Buffer.from(text),
  "utf-16le": (text: string) => Buffer.from(text, "utf16le"),
  "utf-16be": (text: string) => Buffer.from(text, "utf16le").swap16(),
};

test.for(["utf-8", "utf-16le", "utf-16be"] as const)(
  "no part splits a character of %s",
  async (encoding) => {
    const texts = fc.string({ unit: fc.constantFrom("a", "ö", "東", "🎉", "\r\n"), maxLength: 30 });
    await fc.assert(
      fc.property(texts, fc.constantFrom(4, 6, 8), (text, size) => {
        let rest = ENCODERS[encoding](`\ufeff${text}`);
        expect(detectEncoding(rest)).toBe(encoding);
        let read = "";
        while (rest.length > 0) {
          const part = decodePart(rest.subarray(0, size), encoding, rest.length <= size);
          read += part.text;
          rest = rest.subarray(part.byteCount);
        }
        expect(read).toBe(text);
      }),
    );
  },
);
