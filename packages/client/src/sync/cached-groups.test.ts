import { Account, messageOf, Room } from "@parley/protocol";
import { expect, test } from "vitest";
import { newCachedRoom, withAccount } from "./chat-cache.ts";

const account = (id: number, username: string) => messageOf(Account, { id, username });

test("a deleted account's name leaves a cached group, and its stand-in peer too", () => {
  const group = { others: [account(2, "bob"), account(3, "cy")] };
  const row = newCachedRoom(messageOf(Room, { group, peer: account(0, "bob,cy") }), 1);
  const { room } = withAccount(row, { ...account(2, "deleted account"), deleted: true });
  expect(room.peer).toEqual(account(0, "deleted account,cy"));
  expect(JSON.stringify(room)).not.toContain("bob");
});
