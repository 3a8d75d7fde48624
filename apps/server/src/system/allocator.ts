// glibc's allocator keeps what a burst has freed. Its environment variables would have to be set
// by whoever starts the process, so the server calls the library itself.
import { attempt } from "@parley/platform/errors";

/** The parameters of mallopt(3). */
const M_TRIM_THRESHOLD = -1;
const M_MMAP_THRESHOLD = -3;
/**
 * Left alone, both thresholds follow the largest block ever freed. After one password hash, the
 * arena of each thread would keep 38 MiB.
 */
const THRESHOLD_BYTES = 1024 * 1024;
/** The most that glibc accepts. */
const RAISED_THRESHOLD_BYTES = 32 * 1024 * 1024;

let reusingTasks = 0;

/** Undefined with another C library, or with a Node that lacks `node:ffi`. */
const glibc = process.platform === "linux" ? attempt(loadGlibc) : undefined;

function loadGlibc() {
  // Node would warn that the module is experimental, which is nothing that an operator can mend.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return process.getBuiltinModule("node:ffi").dlopen("libc.so.6", {
      mallopt: { arguments: ["int32", "int32"], return: "int32" },
      malloc_trim: { arguments: ["uint64"], return: "int32" },
    });
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** Makes large blocks, and the free end of each arena, go back to the system at once. */
export function tuneAllocator(): void {
  const bytes = reusingTasks > 0 ? RAISED_THRESHOLD_BYTES : THRESHOLD_BYTES;
  glibc?.functions.mallopt(M_MMAP_THRESHOLD, bytes);
  glibc?.functions.mallopt(M_TRIM_THRESHOLD, bytes);
}

/** A large block that `task` frees stays with its thread, which spares the next one page faults. */
export async function reusingLargeBlocks<Result>(task: () => Promise<Result>): Promise<Result> {
  reusingTasks += 1;
  tuneAllocator();
  try {
    return await task();
  } finally {
    reusingTasks -= 1;
    tuneAllocator();
  }
}

/** Gives back the free pages that lie between used ones, for all threads. */
export function trimAllocator(): void {
  glibc?.functions.malloc_trim(0n);
}
