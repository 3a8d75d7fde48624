// The page translates the servers' sentences by their wording, so a change must be made in both.
import { globSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { english as pushed } from "../../apps/web/src/features/notifications/worker-texts.ts";
import { english as said } from "../../apps/web/src/text/on-demand/server-texts.ts";

const sources = globSync("{apps/server,packages/chat,packages/slack}/src/**/*.ts")
  .filter((file) => !file.includes(".test."))
  .map((file) => readFileSync(file, "utf8"))
  .join();

test("each sentence that the page translates is still in the servers' sources", () => {
  const all = Object.entries({ ...said, ...pushed }).filter(([key]) =>
    /^(server|pushed)\./.test(key),
  );
  // One sentence names its host only if it knows it.
  const piecesOf = (text: string) => text.split(/(?: at)? ?\(?\{\w+\}\)? ?/);
  const lost = all.filter(([, text]) => !piecesOf(text).every((piece) => sources.includes(piece)));
  expect(lost).toEqual([]);
});
