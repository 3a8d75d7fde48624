// The same log gives the same tables on every node, whatever it holds and however it is cut.
import type { DatabaseSync } from "node:sqlite";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SUBSCRIBED } from "../src/features/notifications/push.ts";
import { commandOf } from "../src/machine/commands.ts";
import type { AppliedEntry } from "../src/machine/entries.ts";
import { ChatMachine } from "../src/machine/machine.ts";
import { ChatReader } from "../src/machine/reader.ts";
import { AccessCache } from "../src/state/access-cache.ts";
import { arbitraryCuts, arbitraryLog, asEntries, cut, type LogEntry } from "./arbitrary-log.ts";
import { emptyChat } from "./empty-chat.ts";
import { dump, World } from "./world.ts";

function fresh(): { db: DatabaseSync; machine: ChatMachine } {
  const db = emptyChat();
  return { db, machine: ChatMachine.open(db) };
}

function applyAll(machine: ChatMachine, batches: readonly LogEntry[][]): AppliedEntry[] {
  const applied = batches.flatMap((batch) => {
    const { entries } = machine.apply(batch);
    // Some transactions hold one batch, others several.
    if (batch.length % 2 === 0) machine.commit();
    return entries;
  });
  machine.commit();
  return applied;
}

/** What a mirror knows, in an order that does not depend on how it came to know it. */
function mirrored(accessCache: AccessCache, ids: number): unknown {
  const known: unknown[] = [];
  for (let id = 1; id <= ids; id++) {
    known.push(
      accessCache.account(id),
      accessCache.signIn(id),
      SUBSCRIBED.in(accessCache).has(id),
      accessCache.room(id),
      accessCache.memberCount(id),
      [...accessCache.roomsOf(id)]
        .sort((x, y) => x - y)
        .map((roomId) => [roomId, accessCache.membership(roomId, id)]),
      [...accessCache.signInsOf(id)].sort((x, y) => x - y),
    );
  }
  return known;
}

test("P3, P5: replay equality: outcomes, events, tables and hash do not depend on the batching", async () => {
  await fc.assert(
    fc.property(arbitraryLog, arbitraryCuts, arbitraryCuts, (commands, cutsA, cutsB) => {
      const log = asEntries(commands);
      const [a, b] = [fresh(), fresh()];
      const appliedA = applyAll(a.machine, cut(log, cutsA));
      const appliedB = applyAll(b.machine, cut(log, cutsB));
      expect(appliedB).toEqual(appliedA);
      expect(dump(b.db)).toBe(dump(a.db));
      expect(a.machine.stateHash(0)).toEqual(b.machine.stateHash(0));
      expect(a.machine.recomputeHash()).toBe(a.machine.stateHash(0)?.hash);
    }),
    { numRuns: 60 },
  );
});

test("usernames may change hands within one transaction", async () => {
  const names = ["bob", "cy", "dee", "eve"];
  const step = fc.record({
    action: fc.constantFrom("rename", "rename", "rename", "remove"),
    person: fc.nat(2),
    username: fc.constantFrom(...names),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8 }), (steps) => {
      const world = new World();
      world.upgrade();
      const owner = world.register("ann");
      const ids = names.slice(0, 3).map((name) => world.register(name).accountId);
      const { db, machine } = fresh();
      machine.apply(world.log);
      machine.commit();
      for (const { action, person, username } of steps) {
        const accountId = ids[person] ?? 0;
        const renamed = { accountId, username, usernameKey: username, displayName: "" };
        world.apply(
          action === "rename"
            ? commandOf("renameAccount", renamed, owner, world.id())
            : commandOf("removeAccount", { accountId }, owner, world.id()),
        );
      }
      machine.apply(world.log.slice(machine.appliedIndex));
      expect(machine.recomputeHash()).toBe(world.machine.recomputeHash());
      expect(dump(db)).toBe(dump(world.db));
    }),
    { numRuns: 40 },
  );
});

test("reopening in the middle of a log changes nothing", async () => {
  await fc.assert(
    fc.property(arbitraryLog, arbitraryCuts, fc.nat(), (commands, cuts, at) => {
      const batches = cut(asEntries(commands), cuts);
      const [a, b] = [fresh(), fresh()];
      applyAll(a.machine, batches);
      const reopenAt = at % batches.length;
      applyAll(b.machine, batches.slice(0, reopenAt));
      const reopened = ChatMachine.open(b.db);
      expect(reopened.stateHash(0)).toEqual(b.machine.stateHash(0));
      expect(reopened.time).toEqual(b.machine.time);
      applyAll(reopened, batches.slice(reopenAt));
      expect(dump(b.db)).toBe(dump(a.db));
    }),
    { numRuns: 40 },
  );
});

test("the access cache follows the changes to where a snapshot leads", async () => {
  await fc.assert(
    fc.property(arbitraryLog, arbitraryCuts, (commands, cuts) => {
      const { machine } = fresh();
      const following = new AccessCache();
      following.load(machine.accessSnapshot());
      for (const entry of applyAll(machine, cut(asEntries(commands), cuts))) {
        following.advance(entry.index, entry.changes);
      }
      const loaded = new AccessCache();
      loaded.load(machine.accessSnapshot());
      expect(following.appliedIndex).toBe(loaded.appliedIndex);
      expect(mirrored(following, commands.length)).toEqual(mirrored(loaded, commands.length));
    }),
    { numRuns: 40 },
  );
});

test("the recomputed hash notices a changed row", async () => {
  const [commands] = await fc.sample(arbitraryLog, { numRuns: 1, seed: 7 });
  const { db, machine } = fresh();
  applyAll(machine, [asEntries(commands ?? [])]);
  expect(machine.recomputeHash()).toBe(machine.stateHash(0)?.hash);
  db.exec("UPDATE rooms SET topic = 'forged' WHERE id = (SELECT min(id) FROM rooms)");
  expect(machine.recomputeHash()).not.toBe(machine.stateHash(0)?.hash);
  const answer = new ChatReader(db).read({ kind: "recompute-hash" });
  expect(answer).toMatchObject({ kind: "hash", hash: machine.recomputeHash() });
});

test("the recomputed hash covers each message once, however far apart they are", () => {
  const world = new World();
  const anna = world.register("anna");
  const roomId = world.room(anna, "One");
  for (const gap of [0, 254, 0, 0, 255, 256, 1_000]) {
    for (let n = 0; n < gap; n += 1) world.applyBytes(new Uint8Array(0));
    world.send(anna, roomId, "Hello");
  }
  const { db, machine } = world;
  expect(machine.recomputeHash()).toBe(machine.stateHash(0)?.hash);
  db.exec("UPDATE messages SET body = 'forged' WHERE seq = 7");
  expect(machine.recomputeHash()).not.toBe(machine.stateHash(0)?.hash);
  db.exec("UPDATE messages SET sent_at_ms = 1 << 60 WHERE seq = 3");
  expect(() => machine.recomputeHash()).toThrow(/too large/);
});

test("the state hash is kept for round indices, the newest 64 of them, and is the same later", async () => {
  const { db, machine } = fresh();
  const empty = new Uint8Array(0);
  const [commands] = await fc.sample(arbitraryLog, { numRuns: 1, seed: 3 });
  const log = asEntries([
    ...(commands ?? []),
    ...Array.from({ length: 256 * 66 }, () => empty),
  ]).slice(0, 256 * 66 + 3);
  machine.apply(log.slice(0, 256));
  const at256 = machine.stateHash(0);
  expect(machine.stateHash(256)).toEqual(at256);
  machine.apply(log.slice(256, 600));
  expect(machine.stateHash(256)).toEqual(at256);
  expect(machine.stateHash(512)?.appliedIndex).toBe(512);
  expect(machine.stateHash(511)).toBeUndefined();
  machine.apply(log.slice(600));
  expect(machine.stateHash(256)).toBeUndefined();
  expect(machine.stateHash(256 * 3)?.appliedIndex).toBe(256 * 3);
  expect(db.prepare("SELECT count(*) AS n FROM state_hashes").get()).toEqual({ n: 64 });
});
