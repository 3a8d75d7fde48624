// What a node's mirror may refuse by itself.
import { type Command, Command as CommandCodec } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { checkCommand } from "../src/machine/commands.ts";
import { ChatMachine } from "../src/machine/machine.ts";
import { AccessCache } from "../src/state/access-cache.ts";
import { arbitraryLog, asEntries } from "./arbitrary-log.ts";
import { deleteAccountCommand, endSessionCommand } from "./commands.ts";
import { emptyChat } from "./empty-chat.ts";
import { World } from "./world.ts";

const refusal = (world: World, command: Command) =>
  world.accessCache.refusal(command.accountId, command.sessionId)?.reason;

test("what never will be right is refused; rooms are for apply to judge, whether they are there or not", () => {
  const world = new World();
  const [anna, bob] = [world.register("anna"), world.register("bob")];
  const roomId = world.room(anna, "Attic", 2);
  // By the time that the answer takes a private room can't be told from none.
  for (const one of [roomId, bob.accountId, world.revision + 1]) {
    expect(refusal(world, world.sendOf(bob, one, "x"))).toBeUndefined();
  }
  // An account that this node has not reached yet may be there by the time this is applied.
  const later = { accountId: world.revision + 1, sessionId: world.revision + 1 };
  expect(refusal(world, world.sendOf(later, roomId, "x"))).toBeUndefined();
  const never = { accountId: roomId, sessionId: 0 };
  expect(refusal(world, world.sendOf(never, roomId, "x"))).toBe("UNAUTHENTICATED");
  const invalid = { ...world.sendOf(anna, roomId, "x"), version: 0 };
  expect(checkCommand(invalid)?.reason).toBe("PROTOCOL_VERSION");
});

test("an ended sign-in and a deleted account are refused for good", () => {
  const world = new World();
  const anna = world.register("anna");
  const bob = world.register("bob");
  const roomId = world.room(anna, "General");
  const phone = world.login(anna);
  world.ok(endSessionCommand({ requestId: world.id() }, anna, phone.sessionId));
  expect(refusal(world, world.sendOf(phone, roomId, "x"))).toBe("UNAUTHENTICATED");
  const goodbye = deleteAccountCommand({ requestId: world.id() }, bob, bob.credentialsRevision);
  world.ok(goodbye);
  expect(refusal(world, world.sendOf(bob, roomId, "x"))).toBe("UNAUTHENTICATED");
});

test("a mirror that is behind never refuses what apply accepts, over random logs", async () => {
  let accepted = 0;
  await fc.assert(
    fc.property(arbitraryLog, fc.nat(), (commands, at) => {
      const machine = ChatMachine.open(emptyChat());
      const mirror = new AccessCache();
      mirror.load(machine.accessSnapshot());
      const log = asEntries(commands);
      const behindAt = at % log.length;
      for (const entry of machine.apply(log.slice(0, behindAt)).entries)
        mirror.advance(entry.index, entry.changes);
      for (const [i, entry] of machine.apply(log.slice(behindAt)).entries.entries()) {
        if (entry.outcome.kind !== "ok") continue;
        const command = CommandCodec.decode(log[behindAt + i]?.command ?? new Uint8Array(0));
        accepted += 1;
        const refused = mirror.refusal(command.accountId, command.sessionId);
        // The session of a repeated request may have ended since it was first answered.
        if (refused === undefined) continue;
        expect(refused.reason).toBe("UNAUTHENTICATED");
        expect(entry.changes).toEqual([]);
        expect(entry.deliveries).toEqual([]);
      }
    }),
    { numRuns: 60 },
  );
  expect(accepted).toBeGreaterThan(0);
});
