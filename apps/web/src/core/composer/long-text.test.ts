import { expect, test } from "vitest";
import { filesOf } from "./long-text.tsx";

test("long text is split between lines, and never inside a character", async () => {
  const parts = await Promise.all(filesOf("ab\ncd\n🎉🎉🎉", 10).map((file) => file.text()));
  expect(parts).toEqual(["ab\ncd\n", "🎉🎉", "🎉"]);
});
