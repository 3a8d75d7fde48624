import * as fc from "fast-check";
import { expect, test } from "vitest";
import { FrameReader, framed } from "./wire.ts";

const BYTES_MAX = 300;
const cuts = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 });

function read(bytes: Uint8Array, sizes: number[]) {
  const frames: Uint8Array[] = [];
  const reader = new FrameReader(BYTES_MAX, (frame) => frames.push(frame));
  for (let at = 0, turn = 0; at < bytes.length; turn += 1) {
    const chunk = bytes.subarray(at, at + (sizes[turn % sizes.length] ?? 1));
    if (!reader.read(chunk)) return { frames, isRefused: true };
    at += chunk.length;
  }
  return { frames, isRefused: false };
}

test("frames come out as they went in, however the bytes are cut", async () => {
  const some = fc.array(fc.uint8Array({ maxLength: BYTES_MAX, size: "max" }));
  const property = fc.property(some, cuts, (frames, sizes) => {
    expect(read(Buffer.concat(frames.map(framed)), sizes)).toEqual({ frames, isRefused: false });
  });
  await fc.assert(property, { seed: 1 });
});

test("any bytes mean the same in pieces as in one", async () => {
  const noise = fc.array(fc.constantFrom(0, 0, 0, 0, 0, 1, 3, 255), { size: "medium" });
  const property = fc.property(noise, cuts, (values, sizes) => {
    const bytes = Uint8Array.from(values);
    expect(read(bytes, sizes)).toEqual(read(bytes, [bytes.length]));
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test("P11: a frame that is too long is refused by its head alone", () => {
  const head = framed(new Uint8Array(BYTES_MAX + 1)).subarray(0, 5);
  expect(read(head, [1]).isRefused).toBe(true);
  expect(read(Uint8Array.of(1, 0, 0, 0, 1), [5]).isRefused).toBe(true);
});
