// A server loads chunks, workers and pages long after its start. So it runs from a copy of the
// package in its user's cache, which no installer touches. Servers of one build share their copy.
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { homedir, hostname } from "node:os";
import { dirname, join } from "node:path";

/** Has the `version`, the `stateVersion`, and an `id`, which is the hash of the list of files. */
export const BUILD = "apps/parley/dist/release/build.json";
/** Maps the path of each file that a server may load to its hash. */
export const FILE_LIST = "apps/parley/dist/release/files.json";

/** @param {Buffer | string} content */
export function hashOf(content) {
  return createHash("sha256").update(content).digest("hex").slice(0, 32);
}

/**
 * Throws unless all files belong to one build, which they don't while a package is being unpacked.
 * @param {string} root
 * @returns {{ id: string, files: Map<string, Buffer> }}
 */
export function readBuild(root) {
  const read = (path, hash) => {
    const content = readFileSync(join(root, path));
    if (hashOf(content) !== hash) throw new Error(`${path} belongs to another build`);
    return content;
  };
  const build = readFileSync(join(root, BUILD));
  const { id } = JSON.parse(build);
  const files = new Map([[BUILD, build]]);
  for (const [path, hash] of Object.entries(JSON.parse(read(FILE_LIST, id))))
    files.set(path, read(path, hash));
  return { id, files };
}

/**
 * Makes or repairs the copy, and returns its folder.
 * @param {ReturnType<typeof readBuild>} build
 */
export function writeCopy({ id, files }) {
  const { CACHE_DIRECTORY, XDG_CACHE_HOME } = process.env;
  const cache =
    CACHE_DIRECTORY?.split(":")[0] || join(XDG_CACHE_HOME || join(homedir(), ".cache"), "parley");
  // Machines may share a home folder, and can't see each other's processes.
  const copies = join(cache, `programs-${hostname()}`);
  mkdirSync(copies, { recursive: true, mode: 0o700 });
  if (statSync(copies).uid !== process.getuid()) throw new Error(`another user owns ${copies}`);
  writeFileSync(join(copies, `${id}.${process.pid}`), "");
  removeUnusedCopies(copies, id);
  const scratch = join(copies, id, `${process.pid}.tmp`);
  for (const [path, content] of files) {
    const target = join(copies, id, path);
    if (existsSync(target) && readFileSync(target).equals(content)) continue;
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(scratch, content);
    renameSync(scratch, target);
  }
  return join(copies, id);
}

/** Beside the folder ID, each process that uses it has an empty file ID.PID. */
function removeUnusedCopies(copies, ownId) {
  const names = readdirSync(copies);
  const used = names.flatMap((name) => {
    const [id, pid] = name.split(".");
    // An upgraded server has kept its process id.
    const isUsed = Number(pid) === process.pid ? id === ownId : pid && isRunning(Number(pid));
    return isUsed ? [name, id] : [];
  });
  for (const name of names)
    if (!used.includes(name)) rmSync(join(copies, name), { recursive: true, force: true });
}

function isRunning(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
