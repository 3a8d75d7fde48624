// The types, encoders and decoders of the messages, and the gRPC services. ts-proto writes them.
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buf } from "./buf.ts";
import { FOLDER } from "./contract.ts";

/** The files of ts-proto, by their paths from the root. */
export function codecFiles(): Map<string, string> {
  const scratch = mkdtempSync(join(tmpdir(), "parley-generate-"));
  try {
    // Options are for the generator and for outside tools. No running program reads them.
    buf(["generate", "--exclude-path", `${FOLDER}/options.proto`, "--output", scratch]);
    const paths = globSync("**/*.ts", { cwd: scratch });
    const read = (path: string) => readFileSync(join(scratch, path), "utf8");
    return new Map(paths.map((path) => [path, withAbsentFields(withOwnUint64(read(path)))]));
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

const WIRE = 'import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";\n';
const UINT64 = 'import { readUint64, writeUint64 } from "../../../wire.ts";\n';

/** 64-bit numbers go through packages/protocol/src/wire.ts instead of BigInt and text. */
function withOwnUint64(source: string): string {
  if (!source.includes("longToNumber")) return source;
  return source
    .replace(WIRE, WIRE + UINT64)
    .replaceAll("longToNumber(reader.uint64())", "readUint64(reader)")
    .replaceAll(/writer(\.uint32\(\d+\))?\.uint64\(([^()]+)\);/g, "writeUint64(writer$1, $2);")
    .replace(/function longToNumber[\s\S]*?\n\}\n\n/, "");
}

/**
 * An encoder leaves out a field that is undefined or null, at any depth. As ts-proto writes it, it
 * would send the word "undefined" for a text, and throw for a number or a list.
 */
function withAbsentFields(source: string): string {
  return source
    .replaceAll(/if \((message\.\w+) !== (0|""|false)\)/g, "if (($1 ?? $2) !== $2)")
    .replaceAll(/if \((message\.\w+) !== undefined\)/g, "if ($1 != null)")
    .replaceAll(/if \((message\.\w+)\.length !== 0\)/g, "if ($1?.length)")
    .replaceAll(/for \(const v of (message\.\w+)\)/g, "for (const v of $1 ?? [])");
}
