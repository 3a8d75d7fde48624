// The check in steps finds what the check in one transaction finds, while the chat goes on.
import type { DatabaseSync } from "node:sqlite";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { arbitraryLog, asEntries } from "../../test/arbitrary-log.ts";
import { deleteCommand, pinCommand, reactCommand, uploadCommand } from "../../test/commands.ts";
import { emptyChat } from "../../test/empty-chat.ts";
import { World } from "../../test/world.ts";
import { checkGradually } from "./gradual-check.ts";
import { ChatMachine } from "./machine.ts";

function isWhole(db: DatabaseSync, between = () => {}): boolean {
  const steps = checkGradually(db);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done) return step.value;
    expect(db.isTransaction).toBe(false);
    between();
  }
}

function chat() {
  const world = new World();
  world.upgrade();
  const anna = world.register("anna");
  const roomId = world.room(anna, "General");
  world.applyAll(Array.from({ length: 1_000 }, (_, n) => world.sendOf(anna, roomId, `text ${n}`)));
  world.ok(pinCommand({ roomId, seq: 7, pinned: true, requestId: world.id() }, anna));
  const data = Uint8Array.of(1, 2, 3);
  const file = { name: "a", size: 3, sha256: new Uint8Array(32), offset: 0, data };
  const upload = (clientFileId: string) =>
    world.ok(uploadCommand({ ...file, clientFileId, preview: new Uint8Array(0) }, anna));
  upload("first");
  return { world, anna, roomId, upload };
}

/** Changes rows behind an index's back, as a lost write does. */
function behind(db: DatabaseSync, index: string, change: string): void {
  db.enableDefensive(false);
  const row = db.prepare("SELECT * FROM sqlite_schema WHERE name = ?").get(index) ?? {};
  db.exec(`PRAGMA writable_schema = ON; DELETE FROM sqlite_schema WHERE name = '${index}';
    PRAGMA writable_schema = RESET; ${change}; PRAGMA writable_schema = ON`);
  db.prepare("INSERT INTO sqlite_schema VALUES (?, ?, ?, ?, ?)").run(...Object.values(row));
  db.exec("PRAGMA writable_schema = RESET");
}

test("a file is whole although what was read changes between any two steps", () => {
  const { world, anna, roomId, upload } = chat();
  let n = 0;
  const change = () => {
    n += 1;
    const reaction = { roomId, seq: 100 + n, emoji: "👍", add: true, requestId: world.id() };
    world.ok(reactCommand(reaction, anna));
    upload(`file ${n}`);
    const { seq } = world.send(anna, roomId, "new", { clientFileIds: [`file ${n}`] });
    const seqs = n === 1 ? [n] : [n, 500 + n, seq - 1];
    world.ok(deleteCommand({ roomId, seqs, requestId: world.id() }, anna));
  };
  expect(isWhole(world.db, change)).toBe(true);
});

test("a file is whole after any log that is applied meanwhile", async () => {
  await fc.assert(
    fc.property(arbitraryLog, (commands) => {
      const db = emptyChat();
      const machine = ChatMachine.open(db);
      // With empty entries between the commands, ranges fill up while they are read.
      const empty = Array.from({ length: 15 }, () => new Uint8Array(0));
      const entries = asEntries(commands.flatMap((command) => [command, ...empty]));
      const applySome = () => {
        machine.apply(entries.splice(0, 24));
        machine.commit();
      };
      expect(isWhole(db, applySome)).toBe(true);
    }),
    { numRuns: 10 },
  );
});

test.for([
  "UPDATE messages SET body = 'rotten' WHERE seq = 300",
  "UPDATE messages SET body = 'rotten' WHERE seq = 1000",
  "UPDATE messages SET id = 1e9 WHERE seq = 300",
  "UPDATE file_chunks SET data = x'010204'",
  "UPDATE rooms SET topic = 'rotten'",
])("a damaged row is found: %s", (damage) => {
  const { db } = chat().world;
  db.exec(damage);
  expect(isWhole(db)).toBe(false);
});

test.for([
  ["a wrong entry", "messages_by_client_id", "messages", "client_message_id", "'x'", "seq = 300"],
  ["a missing entry", "messages_pinned", "messages", "pinned_revision", "0", "seq = 7"],
  ["a surplus entry", "messages_pinned", "messages", "pinned_revision", "9", "seq = 300"],
  ["a wrong entry", "members_changed", "members", "changed_revision", "9", "true"],
] as const)("%s in %s is found", ([, index, table, column, wrong, row]) => {
  const { world } = chat();
  const { db, machine } = world;
  const right = db.prepare(`SELECT quote(${column}) AS sql FROM ${table} WHERE ${row}`).get()?.sql;
  db.exec(`UPDATE ${table} SET ${column} = ${wrong} WHERE ${row}`);
  behind(db, index, `UPDATE ${table} SET ${column} = ${right} WHERE ${row}`);
  expect(machine.recomputeHash()).toBe(machine.stateHash(0)?.hash);
  expect(isWhole(db)).toBe(false);
});

test("a surplus entry in an index of all messages is found", () => {
  const { db } = chat().world;
  db.exec(`CREATE TEMP TABLE copy AS SELECT * FROM messages WHERE seq = 300;
    UPDATE copy SET id = 1e6, seq = 1e6, client_message_id = 'x';
    INSERT INTO messages SELECT * FROM copy`);
  behind(db, "messages_by_seq", "DELETE FROM messages WHERE id = 1e6");
  expect(isWhole(db)).toBe(false);
});
