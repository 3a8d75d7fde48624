/**
 * A process that runs the full check on a chat file in use, and prints the damage it finds. Not a
 * thread, because a stop would have to wait for SQLite's `integrity_check`.
 */
import { ChatReader } from "@parley/chat/reader";
import {
  damageOf,
  markSuspect,
  READ_ONLY,
  verifyHash,
  verifyStructure,
  withDatabase,
} from "./verify.ts";

const [path = ""] = process.argv.slice(2);

try {
  withDatabase(path, READ_ONLY, (db) => {
    verifyStructure(db);
    const answer = new ChatReader(db).read({ kind: "recompute-hash" });
    if (answer.kind === "hash") verifyHash(answer.hash, answer.keptHash, answer.revision);
  });
} catch (cause) {
  const damage = damageOf(cause, path);
  if (damage === undefined) throw cause;
  markSuspect(path, damage);
  process.stdout.write(damage);
}
