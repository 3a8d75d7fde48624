import * as fc from "fast-check";
import { expect, test } from "vitest";
import { proseOf } from "./index.ts";
import { beginsWithName, foldDisplayName, foldedBeginningsOf, namedIn } from "./mentions.ts";

const ACCOUNTS = ["ann", "ann.lee", "bob", "all", "room", "王", "王明", "strasse"];

function named(body: string): string {
  const { people, isRoom } = namedIn({ body }, (key) => ACCOUNTS.find((name) => name === key));
  return [...people, ...(isRoom ? ["everybody"] : [])].join(" ");
}

test.each([
  ["@annさん、確認お願いします", "ann"],
  ["@ann님 확인 부탁", "ann"],
  ["请@ann看一下", "ann"],
  ["你好@王明", "王明"],
  ["@王明你好@王看", "王明 王"],
  ["＠ann さん ＠ＢＯＢ", "ann bob"],
  ["ok...@ann -@bob _@ann_ ok...@ann.lee", "ann bob ann ann.lee"],
  ["(@ann) @bob's @ann，你好 @bob...hm @ann.", "ann bob ann bob ann"],
  ["❤️@ann *@bob* @Straße", "ann bob strasse"],
  ["@ann.lee/@bob", "ann.lee bob"],
  ["## @ann\n- @bob\n\n|a|\n|-|\n|@王|", "ann bob 王"],
  ["> @ann said\n@bob, did she?", "bob"],
  ["@room", "everybody"],
  ["@Here!", "everybody"],
  ["@channel님", "everybody"],
  ["@everyone", "everybody"],
  ["@all", "all"],
])("%j names %s", (body, expected) => expect(named(body)).toBe(expected));

test.each([
  "> [Forwarded from bob](/r/1/2)\n> \n> @room lunch is here, @ann bring plates",
  "> - @ann\n>@bob said",
  "`@room` pings all",
  "```\n@room\n```",
  "~~~\n@room\n~~~",
  "https://social.example/@room social.example/@ann [@bob](https://a.example)",
  "npm i @room/sdk",
  "\\@room C:\\x\\@ann",
  "@ann@social.example bob@ann é@ann e\u0301@ann",
  "@annie @ann.x @bobs @rooms",
])("%j names nobody", (body) => expect(named(body)).toBe(""));

test("a message that is too heavy to format still calls nobody from its quotation", () => {
  expect(named(`> @room\n${"#a\n\n".repeat(3_500)}@ann`)).toBe("ann");
});

test("a display name ends where a username would", () => {
  for (const text of ["Tom O", "tom o, hi", "Tom O. Hi", "Tom Oさん"])
    expect(beginsWithName(text, "Tom O"), text).toBe(true);
  for (const text of ["Tom", "Tom Ok", "Tom O-k"])
    expect(beginsWithName(text, "Tom O"), text).toBe(false);
});

const PIECES = [
  ..."*_~`\\[]()<>|#@＠-./ \t\n1a語\u0301\ufdfa\r\u2028",
  ...["**", "```", "\n~~~", "\n> ", "\n- ", "\n  ", "\n|-|\n", " *", "* ", "www.", "a@b.c"],
  ...["http://a", "](http://a)", " @ann ", " @room ", "@王"],
];
const texts = (maxLength: number) =>
  fc.string({ unit: fc.constantFrom(...PIECES), minLength: 1, maxLength, size: "max" });

test("whatever a text holds, forwarding it calls nobody, and a comment below it still does", async () => {
  const property = fc.property(texts(40), (text) => {
    expect(() => named(text)).not.toThrow();
    const lines = `[Forwarded](/r/1/2)\n\n${text}`.split(/\r\n|[\n\r\u2028]/);
    expect(named(`${lines.map((line) => `> ${line}`).join("\n")}\n@bob`)).toBe("bob");
  });
  await fc.assert(property, { seed: 35, numRuns: 1_000 });
});

test.each([false, true])(
  "P11: the work does not grow with the square (exact: %s)",
  async (exact) => {
    const microseconds = (text: string, times: number) => {
      const before = process.threadCpuUsage();
      for (let round = 0; round < times; round += 1) proseOf({ body: text, exact });
      const { user, system } = process.threadCpuUsage(before);
      return user + system;
    };
    const known = ["~~~a\n", "www.a北", "a_", "*_", "- ", "\n- - a", "[[]", "<http://a", "\\*a "];
    if (exact) known.push("[](/r/1", "](/r/1\\(", "\\``` ", "**_~~[", "|a", "i. a\n");
    for (const unit of [...known, ...(await fc.sample(texts(4), { seed: 35, numRuns: 15 }))]) {
      // A square would make this ratio 32. Caches and garbage collection alone can make it 3.
      const isLinear = () =>
        microseconds("".padEnd(131_072, unit), 1) <
        6 * microseconds("".padEnd(4_096, unit), 32) + 8_000;
      expect(isLinear() || isLinear(), JSON.stringify(unit)).toBe(true);
    }
  },
);

test.each([
  ["Tom  Okafor", "Tom Okafor"],
  ["Tom Okafor", "Tom  Okafor"],
  ["Tom Garci\u0301a", "Tom Garc\u00eda"],
  ["Tom Garc\u00eda", "Tom Garci\u0301a"],
  ["Tom Jose\u0301", "Tom Jos\u00e9"],
  ["Tom 민준".normalize("NFD"), "Tom 민준"],
])("@%s is the same name as %s", (typed, displayName) => {
  const named = (body: string) =>
    namedIn(
      { body },
      (key) => (key === "tom" ? key : undefined),
      (text) =>
        foldedBeginningsOf(text).includes(foldDisplayName(displayName))
          ? [{ person: "other", displayName, isMember: true }]
          : [],
    );
  expect(named(`@${typed}  thanks`)).toMatchObject({
    people: ["other"],
    displayNames: [{ typed }],
  });
  expect(named(`@${typed.toLowerCase()} has left`).people).toEqual(["tom"]);
});
