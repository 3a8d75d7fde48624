// A limit on the memory of some processes, as a small machine or a container sets it.
import { mkdtempSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { attempt } from "@parley/platform/errors";

const VERSIONS = [
  {
    line: /^\d+:memory:(.*)$/m,
    root: "/sys/fs/cgroup/memory",
    limit: "memory.limit_in_bytes",
    swap: "memory.swappiness",
  },
  { line: /^0::(.*)$/m, root: "/sys/fs/cgroup", limit: "memory.max", swap: "memory.swap.max" },
];

export interface MemoryLimit {
  /** The words to put before a command, to run it under the limit. */
  readonly wrapper: readonly string[];
  /** Its processes must have ended. */
  remove(): void;
}

/** A new child of this process's own cgroup, without swap. Undefined if that is refused. */
export function createMemoryLimit(bytes: number): MemoryLimit | undefined {
  const cgroups = readFileSync("/proc/self/cgroup", "utf8");
  const version = VERSIONS.find(({ line }) => line.test(cgroups));
  const own = version?.line.exec(cgroups)?.[1];
  if (version === undefined || own === undefined) return undefined;
  const folder = attempt(() => mkdtempSync(join(version.root, own, "parley-bench-")));
  if (folder === undefined) return undefined;
  try {
    writeFileSync(join(folder, version.limit), `${bytes}`, { flag: "r+" });
    writeFileSync(join(folder, version.swap), "0", { flag: "r+" });
  } catch {
    rmdirSync(folder);
    return undefined;
  }
  return {
    wrapper: ["sh", "-c", 'echo $$ > "$0" && exec "$@"', join(folder, "cgroup.procs")],
    remove: () => rmdirSync(folder),
  };
}
