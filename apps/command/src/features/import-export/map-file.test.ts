import * as fc from "fast-check";
import { expect, test } from "vitest";
import { mapIn } from "./map-file.ts";

const ROW = { sourceId: "U1", account: "jürgen", email: "j@example.org" };

test.for<[string, Buffer]>([
  ["as written", Buffer.from("slack_id,slack_name,account,email\nU1,j,jürgen,j@example.org\n")],
  ["in Windows-1252", Buffer.from("slack_id;account;email\r\nU1;jürgen;j@example.org", "latin1")],
  [
    "in UTF-16, with tabs",
    Buffer.from("\ufeffSlack ID\tAccount\tE-Mail\rU1\tjürgen\tj@example.org", "utf16le"),
  ],
  [
    "with a title",
    Buffer.from("sep=|\nOur people\n\nEmail|Username|slack_id\r\nJ <j@example.org>|@jürgen|U1\n"),
  ],
])("a map is read %s", ([, bytes]) => {
  expect(mapIn("slack", bytes)).toMatchObject({ rows: [ROW], problems: [] });
});

test.for([
  ["", "needs the columns"],
  ["slack_id,email\nU1,j@example.org", "needs the columns"],
  ["slack_id,account\n", "no rows"],
  ['slack_id,account\nU1,"ann\nU2,bob', "never closed"],
  ["slack_id,account\nU1,\xc8\xe2\xe0\xed", "not in UTF-8"],
] as const)("%j is refused", ([text, cause]) => {
  expect(() => mapIn("slack", Buffer.from(text, "latin1"))).toThrow(cause);
});

test("a row with a cell too many is reported, since its cells may have shifted", () => {
  const bytes = Buffer.from("slack_id,slack_name,account\nU1,Lee, Ann,ann");
  expect(mapIn("slack", bytes)).toMatchObject({ rows: [], problems: [{ line: 2 }] });
});

test("any text gives rows or problems, or is refused in a sentence", async () => {
  const piece = fc.constantFrom(...'",;\t\n\r@<> üx'.split(""), "U1", "slack_id", "a@b.example");
  const check = (pieces: string[]) => {
    try {
      const { rows, problems } = mapIn(
        "slack",
        Buffer.from(`slack_id,account,email\n${pieces.join("")}`),
      );
      return [...rows, ...problems].every(({ line }) => line > 1);
    } catch (cause) {
      return /no rows|never closed/.test(String(cause));
    }
  };
  await fc.assert(fc.property(fc.array(piece, { maxLength: 40 }), check), {
    seed: 1,
    numRuns: 300,
  });
});
