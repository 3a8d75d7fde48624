import { LIMITS } from "@parley/protocol";
import { expect, test } from "vitest";
import { team } from "../../../test/support/team.ts";

async function hall() {
  const people = await team();
  const roomId = await people.ann.room("hall", 1, "bob");
  const save = (fields: object) => people.bob.call("saveDraft", { roomId, ...fields });
  const texts = async () => (await people.bob.call("listDrafts")).drafts.map(({ text }) => text);
  return { ...people, roomId, save, texts };
}

test("a save reaches one's own devices, and never replaces a draft that it has not seen", async () => {
  const { ann, bob, save, texts } = await hall();
  const [own, others] = [await bob.listen("draft"), await ann.listen("draft")];
  const first = await save({ text: "at the desk", deviceId: "desk" });
  expect(await save({ text: "on the phone", deviceId: "phone" })).toMatchObject({ saved: false });
  await save({ text: "both", deviceId: "phone", baseRevision: first.revision });
  expect(await texts()).toEqual(["both"]);
  expect(await own()).toMatchObject([{ text: "at the desk" }, { text: "both" }]);
  expect([await others(), (await ann.call("listDrafts")).drafts]).toEqual([[], []]);
});

test("a draft ends with the membership", async () => {
  const { ann, bob, roomId, save, texts } = await hall();
  await save({ text: "half" });
  await ann.call("removeMember", { roomId, username: "bob" });
  await bob.call("joinRoom", { roomId });
  expect(await texts()).toEqual([]);
});

test("at the limit an empty draft gives way, and never one with words", async () => {
  const { save, texts } = await hall();
  await save({ text: "" });
  for (let seq = 1; seq <= LIMITS.draftsPerAccountMax; seq += 1) {
    await save({ threadRootSeq: seq, text: "words" });
  }
  await expect(save({ text: "more" })).rejects.toMatchObject({ reason: "LIMIT_REACHED" });
  expect(await texts()).toEqual(Array(LIMITS.draftsPerAccountMax).fill("words"));
});
