import { expect, test } from "vitest";
import { write } from "../../chat/local-storage.ts";
import { countReaction, mostUsed, quickReactions } from "./quick-reactions.ts";

const quickAfter = (used: string) => mostUsed(used.split(" ").filter(Boolean)).join(" ");

test("the most used take the places of the usual three, and of equals the latest", () => {
  expect(quickAfter("")).toBe("👍 ❤️ 🎉");
  expect(quickAfter("👀")).toBe("👍 ❤️ 👀");
  expect(quickAfter("🦔 🚀 👀 ✅ 👀 ✅")).toBe("✅ 👀 🦔");
});

test("using one of the three leaves each in its place", () => {
  expect(quickAfter("👀 👀 👀 ✅ 🎉")).toBe(quickAfter("✅ 🎉 👀"));
  expect(quickAfter("🎉 🎉")).toBe("👍 ❤️ 🎉");
});

test("an old habit fades, and what is no list of emoji counts as none", () => {
  for (const kept of ["{", "7", "[7, null]", JSON.stringify(Array(500).fill("🦔"))]) {
    write("parley:reactions", kept);
    for (let count = 0; count < 60; count += 1) countReaction("👀");
    expect(quickReactions.getSnapshot()).toEqual(["👍", "❤️", "👀"]);
  }
});
