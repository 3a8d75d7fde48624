import { expect, test } from "vitest";
import { write } from "../../chat/local-storage.ts";
import { emojiTable } from "./emoji.ts";
import { saveEmojiUse, withOftenUsed } from "./often-used.ts";

async function often(): Promise<readonly string[]> {
  const { data } = await emojiTable();
  const { emojis, categories } = withOftenUsed(data, "often used");
  const all = emojis.map(({ emoji }) => emoji);
  expect(all.toSorted()).toEqual(data.emojis.map(({ emoji }) => emoji).toSorted());
  const [first] = categories;
  expect(first?.label).toBe("often used");
  return emojis.filter(({ category }) => category === first?.index).map(({ emoji }) => emoji);
}

test("what was chosen last stands first, each once, before what many like", async () => {
  write("parley:emoji", undefined);
  const liked = await often();
  expect(liked).toHaveLength(16);
  expect(liked.slice(0, 5)).toEqual(["👍", "❤️", "😂", "🎉", "🔥"]);
  saveEmojiUse("🦔");
  saveEmojiUse("🔥");
  expect((await often()).slice(0, 4)).toEqual(["🔥", "🦔", "👍", "❤️"]);
  expect(await often()).toHaveLength(16);
});

test("a hand of any colour is the hand in the colour that one has now", async () => {
  write("parley:emoji", undefined);
  saveEmojiUse("👋🏽");
  expect((await often())[0]).toBe("👋");
});

test("what is kept and is no list of emoji is nothing", async () => {
  for (const kept of ["{", "7", '[7, "<b>", null]']) {
    write("parley:emoji", kept);
    expect((await often())[0]).toBe("👍");
  }
});
