// A process that applies the chat script until it is killed. After each batch it prints what is
// applied, what a reader has seen, and what is durable.
// Arguments: db_path, batch.
import { writeSync } from "node:fs";
import { logStoreAt, SqliteChatStore } from "../../src/index.ts";
import { chatEntries } from "../contract/chat-script.ts";

const [dbPath = "", batch = "10"] = process.argv.slice(2);
const ENTRIES = chatEntries(4_000);

const owner = logStoreAt(dbPath);
await owner.open();
const store = new SqliteChatStore({ dbPath, owner });
let { appliedIndex } = (await store.open(undefined)).accessCache;
let seen = appliedIndex;
writeSync(1, `open ${appliedIndex}\n`);
for (let batches = 1; appliedIndex < ENTRIES.length; batches++) {
  const entries = ENTRIES.slice(appliedIndex, appliedIndex + Number(batch));
  ({ appliedIndex } = await store.apply({ entries, confState: undefined }));
  if (appliedIndex % 7 === 0) await store.checkpoint();
  if (batches % 2 === 0) {
    seen = (await store.read({ kind: "credentials", usernameKey: "nobody" })).revision;
  }
  writeSync(1, `applied ${appliedIndex} seen ${seen} durable ${store.durableApplied}\n`);
}
await store.close();
await owner.close();
