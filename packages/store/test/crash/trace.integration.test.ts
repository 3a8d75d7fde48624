// P1, seen from outside: strace shows the sync before the acknowledgement leaves the process.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type ScratchDirectory, scratchDirectory } from "../scratch-directory.ts";
import { startChild } from "./child.ts";
import { whyNoTrace } from "./strace.ts";
import { checkGroupBeforeAck, parseTrace } from "./trace.ts";

const APPENDS = 40;

let directory: ScratchDirectory;
beforeEach(() => {
  directory = scratchDirectory();
});
afterEach(() => directory.remove());

/** What strace tells of a process that appends so many entries to a log in `dbPath`. */
async function trace(
  concurrency: number,
  count: number,
  dbPath = directory.dbPath,
): Promise<string> {
  const output = join(directory.path, "trace");
  const strace = [
    ..."strace -f -y -qq -s 32 -e signal=none".split(" "),
    ..."-e trace=openat,write,pwrite64,pwritev,fsync,fdatasync -o".split(" "),
    output,
  ];
  const args = [dbPath, "1", String(concurrency), String(count)];
  const child = startChild("log-writer.ts", args, strace);
  expect(await child.ended, child.stderr()).toBe(0);
  return readFileSync(output, "utf8");
}

describe("the system calls of an appending process", () => {
  const missing = whyNoTrace();

  test("folders that were made are durable before the first acknowledgement", async ({ skip }) => {
    skip(missing !== undefined, missing);
    const traced = await trace(1, 1, join(directory.path, "a/b/n1.db"));
    const beforeAck = parseTrace(traced.slice(0, traced.indexOf('"ack ')));
    const synced = beforeAck.filter(({ call }) => call === "fsync").map(({ args }) => args);
    for (const folder of [directory.path, join(directory.path, "a")])
      expect(synced.join()).toContain(`<${folder}>`);
  });

  test("P1: every acknowledgement leaves after one write, which is written through", async ({
    skip,
  }) => {
    skip(missing !== undefined, missing);
    const report = checkGroupBeforeAck(parseTrace(await trace(1, APPENDS)));
    expect(report.violations).toEqual([]);
    expect(report.acks).toBe(APPENDS);
    // A tenth of the writes begins a new term, which is written twice.
    expect(report.groups).toBeLessThan(1.5 * APPENDS);
    const together = checkGroupBeforeAck(parseTrace(await trace(32, 320)));
    expect(together.acks).toBe(320);
    expect(together.groups).toBeLessThan(80);
  });
});

describe("the check itself", () => {
  const file = "/d/n1.db-log-000001";
  const open = `9 openat(AT_FDCWD, "${file}", O_RDWR|O_DSYNC) = 20<${file}>`;
  const group = `8 pwrite64(20<${file}>, "x"..., 512, 512) = 512`;
  const ack = '7 write(1<pipe:[5]>, "ack 1 2 1 2\\n", 12) = 12';
  const violations = (...lines: string[]) =>
    checkGroupBeforeAck(parseTrace(lines.join("\n"))).violations;

  test("accepts a group that is written through, and nothing else", () => {
    expect(violations(open, group, ack)).toEqual([]);
    expect(violations(open, ack, group)).not.toEqual([]);
    expect(violations(open.replace("|O_DSYNC", ""), group, ack)).not.toEqual([]);
    expect(violations(open, group.replace("= 512", "= -1 EIO"), ack)).not.toEqual([]);
  });
});
