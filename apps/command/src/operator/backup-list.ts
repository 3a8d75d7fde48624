// `parley backups`: what a destination holds, and whether it is whole.

import { decrypterFor } from "@parley/backup/encryption";
import { verifyRest } from "@parley/backup/file";
import {
  find,
  newestOn,
  openBackup,
  type Shelf,
  type Source,
  sourceIn,
  type Wanted,
} from "@parley/backup/retrieve";
import { reasonOf } from "@parley/platform/errors";
import { ExitCode } from "@parley/platform/exit-codes";
import { UsageError } from "@parley/platform/usage-error";
import type { Decrypter } from "age-encryption";
import { size } from "../text/format.ts";
import { replyPrinter } from "../text/json.ts";
import { type Column, formatTable } from "../text/table.ts";

interface Flags {
  readonly newest: boolean;
  readonly verify: boolean;
  readonly identity?: string;
  readonly json: boolean;
}

/** What --json prints of a backup. */
interface Row {
  readonly location: string;
  readonly clusterId: string;
  readonly restoredFrom?: string | undefined;
  readonly madeAtMs: number;
  /** Present if its server had no majority. Scheduled backups need one. */
  readonly staleMs?: number | undefined;
  readonly revision: number;
  readonly bytes: number;
  /** Absent unless it was read. */
  readonly sound?: boolean;
  readonly problem?: string;
}

const COLUMNS: readonly Column<Row>[] = [
  ["made (UTC)", ({ madeAtMs }) => new Date(madeAtMs).toISOString().slice(0, 19).replace("T", " ")],
  ["revision", ({ revision }) => revision, "right"],
  ["size", ({ bytes }) => size(bytes), "right"],
  ["backup", ({ location }) => location],
];
const VERDICT: Column<Row> = ["check", ({ sound }) => (sound ? "sound" : "FAILED")];

export async function listBackups(wanted: Wanted, flags: Flags): Promise<void> {
  const key = flags.identity === undefined ? undefined : decrypterFor(flags.identity);
  const found = await find(wanted);
  const rows =
    "series" in found ? await rowsOf(found, wanted, flags, key) : [await rowOf(found, key)];
  const columns = rows[0]?.sound === undefined ? COLUMNS : [VERDICT, ...COLUMNS];
  const tables = [...Map.groupBy(rows, headingOf)].flatMap(([heading, own]) => [
    heading,
    ...formatTable(own, columns),
  ]);
  const problems = rows.flatMap(({ problem }) => problem ?? []);
  const print = await replyPrinter(flags.json);
  const stale =
    rows[0]?.staleMs !== undefined &&
    "Its server reached no majority, so it is dated by its last write, and may lack later ones.";
  print({ backups: rows }, tables, stale, problems);
  if (problems.length > 0) process.exitCode = ExitCode.failure;
}

function headingOf({ clusterId, restoredFrom }: Row): string {
  return `cluster ${clusterId}${restoredFrom ? `, restored from cluster ${restoredFrom}` : ""}`;
}

/** Only its content tells what a single backup is, so it is always read. */
async function rowOf(source: Source, key: Decrypter | undefined): Promise<Row> {
  const head = await verifyRest(await openBackup(source, key));
  const { clusterId, madeAtMs, staleMs, revision, bytes } = head;
  return { location: source.location, clusterId, madeAtMs, staleMs, revision, bytes, sound: true };
}

async function rowsOf(shelf: Shelf, { warn }: Wanted, flags: Flags, key: Decrypter | undefined) {
  const only = flags.newest ? newestOn(shelf, warn).location : undefined;
  const rows: Row[] = [];
  for (const { backups, restoredFrom } of shelf.series) {
    for (const { name, ...backup } of backups) {
      const source = sourceIn(shelf.place, name);
      if (only !== undefined && source.location !== only) continue;
      const verdict = flags.verify ? await verdictOn(source, key) : {};
      rows.push({ location: source.location, ...backup, restoredFrom, ...verdict });
    }
  }
  return rows;
}

async function verdictOn(source: Source, key: Decrypter | undefined) {
  try {
    await verifyRest(await openBackup(source, key));
    return { sound: true };
  } catch (cause) {
    // Without the key, all the others would fail alike.
    if (cause instanceof UsageError) throw cause;
    return { sound: false, problem: reasonOf(cause) };
  }
}
