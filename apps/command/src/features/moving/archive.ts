// The files of a zip or a folder. Nothing is unpacked, so no name can lead anywhere.
import { createReadStream, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { promisify } from "node:util";
import { codeOf } from "@parley/platform/errors";
import { UsageError } from "@parley/platform/usage-error";
import yauzl from "yauzl";
import { size } from "../../text/format.ts";
import type { Report } from "./report.ts";

const ENTRIES_MAX = 5_000_000;
const DEPTH_MAX = 8;
/** Slack's JSON shrinks to about a tenth. */
const GROWTH_MAX = 200;
const HARMLESS_BYTES = 2 ** 30;
const LITTER = /(^|\/)(__MACOSX\/|\.DS_Store$|\._[^/]*\.json$)|\/$/;
const CLIMBING = /^\/|^[a-z]:\/|(^|\/)\.\.(\/|$)/i;

export interface Entry {
  /** With slashes, in NFC. */
  readonly path: string;
  readonly size: number;
  open(): Promise<Readable>;
}

export interface Archive {
  readonly entries: readonly Entry[];
  close(): void;
}

export async function openArchive(path: string, report: Report): Promise<Archive> {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) throw new UsageError(`There is no ${path}.`);
  const { entries, close } = found.isDirectory()
    ? { entries: [...filesIn(path, [])], close() {} }
    : await openZip(path, found.size);
  const isUsable = (entry: Entry) => {
    if (!CLIMBING.test(entry.path)) return !LITTER.test(entry.path);
    report.skip("names that lead out of the export", entry.path);
    return false;
  };
  return { entries: entries.filter(isUsable), close };
}

/** Links are not followed: one could put any file of this machine into the chat. */
function* filesIn(root: string, inner: readonly string[]): Generator<Entry> {
  for (const one of readdirSync(join(root, ...inner), { withFileTypes: true })) {
    const names = [...inner, one.name];
    if (one.isDirectory() && names.length < DEPTH_MAX) yield* filesIn(root, names);
    if (!one.isFile()) continue;
    const place = join(root, ...names);
    const open = async () => createReadStream(place);
    yield { path: names.join("/").normalize("NFC"), size: statSync(place).size, open };
  }
}

async function openZip(path: string, bytes: number): Promise<Archive> {
  const damaged = (cause: unknown) => {
    if (cause instanceof Error && "syscall" in cause)
      throw new UsageError(`${path} can't be read (${codeOf(cause)}).`);
    throw new UsageError(`${path} is not a zip, or it is cut short. Download it again.`);
  };
  // Slack writes names in UTF-8 without saying so, which the library would garble.
  const options = { autoClose: false, decodeStrings: false, lazyEntries: true };
  const zip = await promisify<string, yauzl.Options, yauzl.ZipFile>(yauzl.open)(
    path,
    options,
  ).catch(damaged);
  try {
    if (zip.entryCount > ENTRIES_MAX)
      throw new UsageError(`${path} has over ${ENTRIES_MAX} files.`);
    const entries = await entriesOf(zip).catch(damaged);
    const unpacked = entries.reduce((sum, entry) => sum + entry.size, 0);
    if (unpacked <= Math.max(HARMLESS_BYTES, bytes * GROWTH_MAX))
      return { entries, close: () => zip.close() };
    throw new UsageError(
      `${path} has ${size(bytes)}, but unpacks to ${size(unpacked)}. No real export does.`,
    );
  } catch (cause) {
    zip.close();
    throw cause;
  }
}

/** The library ends a stream that is longer than its entry has claimed. */
function entriesOf(zip: yauzl.ZipFile): Promise<Entry[]> {
  const entries: Entry[] = [];
  const open = promisify<yauzl.Entry, Readable>(zip.openReadStream.bind(zip));
  return new Promise((resolve, reject) => {
    zip.on("error", reject).on("end", () => resolve(entries));
    zip.on("entry", (entry: yauzl.Entry) => {
      const path = String(entry.fileName).replaceAll("\\", "/").normalize("NFC");
      entries.push({ path, size: entry.uncompressedSize, open: () => open(entry) });
      zip.readEntry();
    });
    zip.readEntry();
  });
}
