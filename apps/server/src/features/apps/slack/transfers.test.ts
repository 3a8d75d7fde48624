import * as fc from "fast-check";
import { expect, test } from "vitest";
import { largeFileIn } from "./transfers.ts";

async function read(body: Uint8Array, type: string, length: number, chunkBytes: number) {
  const chunks = [];
  for (let at = 0; at < body.length; at += chunkBytes)
    chunks.push(body.subarray(at, at + chunkBytes));
  const taken = [];
  for await (const chunk of largeFileIn(chunks, type, length)) taken.push(chunk);
  return Buffer.concat(taken);
}

test("a file is found in a form or a bare body however that is cut, but only at its length", async () => {
  const files = fc.uint8Array({ minLength: 2, maxLength: 300 });
  const property = fc.property(files, fc.integer({ min: 1, max: 99 }), async (file, cut) => {
    const form = new FormData();
    form.set("filename", "a field that comes first");
    form.set("body", new Blob([file]), "a.bin");
    const sent = new Response(form);
    const bodies = [
      [await sent.bytes(), sent.headers.get("content-type") ?? ""] as const,
      [file, ""] as const,
    ];
    for (const [body, type] of bodies) {
      expect(await read(body, type, file.length, cut)).toEqual(Buffer.from(file));
      for (const wrong of [file.length - 1, file.length + 1]) {
        await expect(read(body, type, wrong, cut)).rejects.toMatchObject({
          word: "invalid_length",
        });
      }
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
