// `parley export`. The zip gets its name only once it is whole.
import { existsSync } from "node:fs";
import { open, rename, rm } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { ChatExport } from "@parley/client/export";
import { codeOf, reasonOf } from "@parley/platform/errors";
import { ExitCode } from "@parley/platform/exit-codes";
import { UsageError } from "@parley/platform/usage-error";
import { ParleyError } from "@parley/protocol";
import type { Connected } from "../../connect/connection.ts";
import { printable } from "../../text/format.ts";
import { printLines } from "../../text/lines.ts";
import { Progress } from "./progress.ts";
import { countsLine } from "./report.ts";

interface Flags {
  readonly file: string;
  readonly all: boolean;
  readonly files: boolean;
}

export async function exportChat({ file, all, files }: Flags, { client, print }: Connected) {
  const { default: emojiNames } = await import("emojibase-data/en/shortcodes/iamcal.json", {
    with: { type: "json" },
  });
  const progress = new Progress();
  const onProgress = (done: number, whole: number) => progress.show(done / whole);
  const chat = new ChatExport(client, {
    everything: all,
    withFiles: files,
    emojiNames,
    onProgress,
  });
  try {
    if (file !== "-") await save(file, chat.bytes());
    else if (process.stdout.isTTY) throw new UsageError("Name a file, or pipe the zip somewhere.");
    else await pipeline(chat.bytes(), process.stdout, { end: false });
  } finally {
    progress.end();
  }
  const { counts, damaged, unconfirmedEmails = 0 } = chat;
  printLines(
    damaged.map((path) => printable(`${path} is damaged, and incomplete in the zip.`)),
    process.stderr,
  );
  if (damaged.length > 0) process.exitCode = ExitCode.failure;
  if (unconfirmedEmails > 0) {
    const note = `Paused or unconfirmed email addresses, which no import will use: ${unconfirmedEmails}.`;
    printLines([note], process.stderr);
  }
  if (file === "-") return;
  print(
    { file, ...counts, unconfirmedEmails },
    `${file}: ${countsLine(counts)}, as of revision ${counts.revision}.`,
    counts.missingFiles > 0 &&
      `${counts.missingFiles} files are damaged or were deleted meanwhile.`,
  );
}

async function save(file: string, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  if (existsSync(file)) throw new UsageError(`${file} exists already. Name a new file.`);
  const partial = `${file}.part`;
  try {
    await rm(partial, { force: true });
    const handle = await open(partial, "wx", 0o600);
    await pipeline(bytes, handle.createWriteStream({ flush: true }));
    await rename(partial, file);
  } catch (cause) {
    await rm(partial, { force: true }).catch(() => {});
    if (cause instanceof ParleyError) throw cause;
    throw new Error(
      `Can't write ${file}: ${codeOf(cause) === "ENOSPC" ? "the disk is full" : reasonOf(cause)}.`,
    );
  }
}
