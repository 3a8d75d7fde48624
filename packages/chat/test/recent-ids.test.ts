// The client ids in memory: they save statements, and change no answer.
import { DatabaseSync, StatementSync } from "node:sqlite";
import { Command } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { ChatMachine } from "../src/machine/machine.ts";
import { RECENT_IDS_MAX } from "../src/state/messages.ts";
import { START_MS, uuid, World } from "./world.ts";

function writer() {
  const world = new World();
  const anna = world.register("anna");
  const rooms = [world.room(anna, "One"), world.room(anna, "Two")];
  /** Without a commit. */
  const send = (clientMessageId: string, afterClientMessageId = "", room = 0) => {
    const ids = { clientMessageId, afterClientMessageId };
    const command = Command.encode(world.sendOf(anna, rooms[room] ?? 0, "Hello", ids)).finish();
    const [entry] = world.machine.apply([{ index: world.revision + 1, term: 1, command }]).entries;
    if (entry?.outcome.kind === "refused") return entry.outcome.error.reason;
    return entry?.deliveries.length === 0 ? "repeated" : "stored";
  };
  return { world, send };
}

const idOf = (n: number) => uuid(START_MS, n);

test("a send costs one statement of 13 values, also from two devices whose clocks differ", () => {
  const { send } = writer();
  const devices = [0, 1_000_000];
  for (const first of devices) send(idOf(first));
  const methods = ["run", "get", "all", "iterate"] as const;
  const spies = methods.map((method) => vi.spyOn(StatementSync.prototype, method));
  onTestFinished(() => void vi.restoreAllMocks());
  for (let n = 0; n < 128; n += 1) {
    for (const first of devices) expect(send(idOf(first + n + 1), idOf(first + n))).toBe("stored");
  }
  const calls = spies.flatMap((spy): unknown[][] => spy.mock.calls);
  // Two more keep the state hash of every 256th entry.
  expect(calls).toHaveLength(256 + 2);
  expect(Math.max(...calls.map((values) => values.length))).toBe(13);
});

test("P2: sends of one batch share statements, and a repeat finds a row that still waits", () => {
  const world = new World();
  const anna = world.register("anna");
  const roomId = world.room(anna, "One");
  const apply = (numbers: number[]) => {
    const entries = numbers.map((n, at) => {
      const send = world.sendOf(anna, roomId, "Hello", { clientMessageId: idOf(n) });
      return { index: world.revision + 1 + at, term: 1, command: Command.encode(send).finish() };
    });
    return world.machine.apply(entries).entries.map(({ deliveries }) => deliveries.length);
  };
  expect(apply([1, 2, 1, 2, 3])).toEqual([1, 1, 0, 0, 1]);
  const run = vi.spyOn(StatementSync.prototype, "run");
  onTestFinished(() => void vi.restoreAllMocks());
  apply(Array.from({ length: 66 }, (_, n) => 4 + n));
  expect(run).toHaveBeenCalledTimes(8 + 2);
  expect(world.db.prepare("SELECT count(*) AS n FROM messages").get()?.n).toBe(69);
});

test("P2, P3: ids that have left the memory are still known", () => {
  const { send } = writer();
  const ids = Array.from({ length: RECENT_IDS_MAX + 10 }, (_, n) => idOf(2 * n));
  expect(new Set(ids.map((id, n) => send(id, ids[n - 1])))).toEqual(new Set(["stored"]));
  expect(new Set(ids.map((id) => send(id)))).toEqual(new Set(["repeated"]));
  expect(send(idOf(1), idOf(3))).toBe("PREDECESSOR_MISSING");
  expect(send(idOf(1), idOf(2))).toBe("stored");
});

test("P2, P3: ids of any text and order are known after restarts, and in copies", async () => {
  const id = fc.constantFrom("a", "b", "é", "\uff21", "😀", idOf(1));
  const step = fc.tuple(id, fc.oneof(fc.constant(""), id), fc.nat(1), fc.nat(3));
  const property = fc.property(fc.array(step, { minLength: 20 }), (steps) => {
    const { world, send } = writer();
    const stored = new Map<string, number>();
    let { db } = world;
    for (const [own, after, room, fate] of steps) {
      let expected = "stored";
      if (stored.has(own)) expected = stored.get(own) === room ? "repeated" : "ID_REUSED";
      else if (after !== "" && stored.get(after) !== room) expected = "PREDECESSOR_MISSING";
      else stored.set(own, room);
      expect(send(own, after, room)).toBe(expected);
      world.machine.commit();
      if (fate === 0) {
        const bytes = db.serialize();
        db = new DatabaseSync(":memory:");
        db.deserialize(bytes);
      }
      if (fate <= 1) world.machine = ChatMachine.open(db);
    }
  });
  await fc.assert(property, { numRuns: 15 });
});
