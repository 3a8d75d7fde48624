// V8 frees buffers only once about 64 MiB of them have piled up, and streaming makes little else.
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const BYTES_MAX = 2 * 1024 * 1024;

let spentBytes = 0;
let collect: NodeJS.GCFunction | undefined;

/** Counts streamed bytes that are no longer needed, and collects the young generation for them. */
export function noteSpentBytes(bytes: number): void {
  spentBytes += bytes;
  if (spentBytes < BYTES_MAX) return;
  spentBytes = 0;
  if (collect === undefined) setFlagsFromString("--expose-gc");
  collect ??= runInNewContext("gc") as NodeJS.GCFunction;
  collect({ type: "minor" });
}
