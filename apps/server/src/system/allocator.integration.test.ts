import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

// The server goes on silently without `node:ffi`, so only this notices if a new Node changes it.
test.runIf(process.platform === "linux")(
  "memory that is freed between used blocks goes back",
  () => {
    const script = `
    import { trimAllocator, tuneAllocator } from ${JSON.stringify(import.meta.resolve("./allocator.ts"))};
    tuneAllocator();
    const blocks = Array.from({ length: 2048 }, () => new Uint8Array(65536).fill(1));
    for (const [at, block] of blocks.entries()) if (at % 8 > 0) block.buffer.transfer(0);
    const before = process.memoryUsage.rss();
    trimAllocator();
    console.log((before - process.memoryUsage.rss()) / 2 ** 20);`;
    const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", script]);
    expect(String(stderr)).toBe("");
    expect(Number(stdout)).toBeGreaterThan(64);
  },
);
