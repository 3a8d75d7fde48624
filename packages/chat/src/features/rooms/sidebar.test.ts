import { expect, test } from "vitest";
import { team } from "../../../test/support/team.ts";

const UNTOUCHED = {
  quietHidden: false,
  starredFolded: false,
  roomsFolded: false,
  directFolded: false,
  closed: [],
};

test("only one's own devices learn of a choice, and it leaves the other choices alone", async () => {
  const { ann, bob } = await team();
  const [own, others] = [await ann.listen("sidebar"), await bob.listen("sidebar")];
  await ann.call("updateSidebar", { roomsFolded: true });
  await ann.call("updateSidebar", { roomsFolded: true });
  await ann.call("updateSidebar", { quietHidden: true });
  await ann.call("updateSidebar", { roomsFolded: false });
  expect(await own()).toEqual([
    { ...UNTOUCHED, roomsFolded: true },
    { ...UNTOUCHED, roomsFolded: true, quietHidden: true },
    { ...UNTOUCHED, quietHidden: true },
  ]);
  expect(await others()).toEqual([]);
  expect((await ann.call("getSidebar")).sidebar).toEqual({ ...UNTOUCHED, quietHidden: true });
  expect((await bob.call("getSidebar")).sidebar).toEqual(UNTOUCHED);
});

test("a conversation is closed up to a message that exists, for the one who closed it", async () => {
  const { ann, bob, cy } = await team();
  const roomId = (await ann.call("openDirect", { username: "bob" })).room?.id ?? 0;
  for (const body of ["one", "two"]) await bob.say(roomId, body);
  const closed = async (person: typeof ann) => (await person.call("getSidebar")).sidebar?.closed;
  // The second message arrived while Ann was closing.
  await ann.call("closeConversation", { roomId, seq: 1 });
  expect(await closed(ann)).toEqual([{ roomId, seq: 1 }]);
  await ann.call("closeConversation", { roomId, seq: 99 });
  expect(await closed(ann)).toEqual([{ roomId, seq: 2 }]);
  expect(await closed(bob)).toEqual([]);
  expect((await ann.call("listRooms")).rooms).toMatchObject([{ id: roomId }]);
  await ann.call("closeConversation", { roomId, seq: 0 });
  expect(await closed(ann)).toEqual([]);
  expect(await cy.refusal("closeConversation", { roomId, seq: 1 })).toMatch(/^ROOM_NOT_FOUND/);
  const hall = await ann.room("hall", 1);
  expect(await ann.refusal("closeConversation", { roomId: hall, seq: 1 })).toBe("INVALID_ARGUMENT");
});

test("the newest messages are those of one's own rooms, and not from a hidden history", async () => {
  const { ann, bob } = await team();
  const [hall, vault] = [await ann.room("hall", 1, "bob"), await ann.room("vault", 2)];
  await ann.room("empty", 1, "bob");
  const { message } = await ann.say(hall, "hello");
  await ann.say(vault, "before Bob");
  await ann.call("inviteMember", { roomId: vault, username: "bob" });
  const newest = async () => (await bob.call("getSidebar", { withNewest: true })).newest;
  expect(await newest()).toEqual([{ roomId: hall, sentAtMs: message?.sentAtMs }]);
  expect((await bob.call("getSidebar")).newest).toEqual([]);
  await ann.say(vault, "with Bob");
  await bob.call("leaveRoom", { roomId: hall });
  expect(await newest()).toMatchObject([{ roomId: vault }]);
});

test("a room is in one section at most, and goes back when that is deleted", async () => {
  const { ann, bob } = await team();
  const [one, two] = [await ann.room("one", 1), await ann.room("two", 1)];
  const secret = await bob.room("secret", 2);
  const sections = async () => (await ann.call("getSidebar")).sidebar?.own?.sections;
  const work = await ann.call("saveSection", { name: " Work ", addRoomIds: [one, two, secret] });
  const play = await ann.call("saveSection", { name: "Play", addRoomIds: [two], position: 0 });
  await ann.call("saveSection", { sectionId: work.sectionId, folded: true });
  expect(await sections()).toEqual([
    { id: play.sectionId, name: "Play", folded: false, roomIds: [two] },
    { id: work.sectionId, name: "Work", folded: true, roomIds: [one] },
  ]);
  await expect(bob.call("saveSection", { sectionId: work.sectionId })).rejects.toThrow("no longer");
  await expect(ann.call("saveSection", {})).rejects.toThrow("name");
  for (const { sectionId } of [work, play]) await ann.call("deleteSection", { sectionId });
  expect(await sections()).toBeUndefined();
});
