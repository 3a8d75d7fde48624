// Sorting through the command's temporary file.
import { Importer, type Spool } from "@parley/import";
import { readMattermost } from "@parley/import/mattermost";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { openSpool } from "../../apps/command/src/features/import-export/spool.ts";
import { LineSorter } from "../../packages/import/src/spool.ts";
import { channel, post } from "../harness/mattermost-export.ts";
import { chat, exportOf } from "./mattermost-chat.ts";

async function sortInBatches(lines: string[], runLength: number, open = openSpool) {
  const sorter = new LineSorter(open, runLength);
  try {
    for (const line of lines) await sorter.add([line]);
    const batches: string[][] = [];
    for await (const batch of sorter.sorted()) batches.push(batch);
    return batches;
  } finally {
    await sorter.close();
  }
}

test("any lines come back sorted, however long they and the runs are", async () => {
  const unit = fc.constantFrom("a", "b", "é", "😀", "\ufeff", "東".repeat(1_000));
  const lines = fc.array(fc.string({ unit }), { size: "medium" });
  const property = fc.property(lines, fc.nat(20_000), async (all, runLength) => {
    expect((await sortInBatches(all, runLength)).flat()).toEqual(all.toSorted());
  });
  await fc.assert(property, { seed: 75, numRuns: 40 });
});

test("P11: merging holds only a part of the lines", async () => {
  const lines = Array.from({ length: 20_000 }, (_, at) => `${(at * 7_919) % 20_000}`.padEnd(100));
  const batches = await sortInBatches(lines, 100_000);
  expect(batches.flat()).toEqual(lines.toSorted());
  expect(Math.max(...batches.map(({ length }) => length))).toBeLessThanOrEqual(1_000);
});

test("a full disk is named as the cause", async () => {
  const full: Spool = { store: () => Promise.reject(new Error("ENOSPC")), close: vi.fn() };
  await expect(sortInBatches(["a"], 1, async () => full)).rejects.toThrow(
    /temporary files .*ENOSPC/,
  );
});

test("one large channel goes through the spool, which a stopped import closes", async () => {
  const { client, files } = await chat();
  const spool = await openSpool();
  const close = vi.spyOn(spool, "close");
  const posts = Array.from({ length: 600 }, (_, at) => post("a/b", -at, "sue", "a".repeat(16_000)));
  const source = await readMattermost(exportOf([channel("a/b"), ...posts]), async () => spool);
  const importer = await Importer.open(source, client);
  const stopping = new AbortController();
  const onProgress = (share: number) => share > 0.2 && stopping.abort();
  const options = { files, isDry: true, onProgress, signal: stopping.signal };
  await expect(importer.run(await importer.plan(), options)).rejects.toThrow("abort");
  expect(close).toHaveBeenCalledOnce();
});
