import { expect, test } from "vitest";
import { withUsernames } from "./names.ts";

const MEMBERS = [
  ["tom", "Tom Baker"],
  ["tokafor", "Tom Okafor"],
  ["wm", "王明"],
  ["ann", "Ann"],
  ["mal", "ann please"],
  ["mel", "here"],
  ["lee1", "Kim Lee"],
  ["lee2", "Kim Lee"],
].map(([username = "", displayName = ""], id) => ({ id, username, displayName }));

test.each([
  ["@Tom Okafor thanks", "@tokafor thanks"],
  ["@tom baker, @Tom Okafor.", "@tom, @tokafor."],
  ["你好＠王明你好", "你好＠wm你好"],
  ["`@Tom Okafor` is @Tom Okafor", "`@Tom Okafor` is @tokafor"],
])("%j is sent as %j", (typed, sent) =>
  expect(withUsernames({ body: typed }, MEMBERS, [])).toBe(sent),
);

test.each(["@Tom Okafors", "@ann please look", "@Ann", "@here", "@Kim Lee", "> @Tom Okafor"])(
  "%j is sent as it is",
  (typed) => expect(withUsernames({ body: typed }, MEMBERS, [])).toBe(typed),
);
