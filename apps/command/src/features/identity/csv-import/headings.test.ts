// Judges by docs/reference/user-lists.md. The words in the headings are random, so no list helps.
import { UsageError } from "@parley/platform/usage-error";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type PeopleFile, readPeople } from "./people-file.ts";

interface Column {
  readonly heading: string;
  readonly cells: readonly string[];
}

type Values = Readonly<Record<"username" | "name" | "email", readonly string[]>>;

const OWN: Values = {
  username: ["alee", "coz"],
  name: ["Ann Lee", "Cy Oz"],
  email: ["alee@example.org", "coz@example.org"],
};
const MANAGERS: Values = {
  username: ["bray", "dfu"],
  name: ["Bob Ray", "Dan Fu"],
  email: ["bray@example.org", "dfu@example.org"],
};
const PLAIN_HEADINGS: Values = {
  username: ["Username", "Login"],
  name: ["Name", "Full name", "Display name"],
  email: ["Email", "Work email", "E-Mail", "Company email", "User principal name"],
};
const KINDS = ["username", "name", "email"] as const;

const words = fc.oneof(
  fc.constantFrom("Mgr", "Team lead", "Chef", "N+1", "Esimies", "上長", "Manager"),
  fc.stringMatching(/^Q[a-z]{1,6}( [a-z]{1,5})?$/),
);
const forms = fc.constantFrom("H (W)", "H [W]", "H（W）", "H(W)", "(W) H", "W H", "H W", "H - W");

function plainColumn(kind: keyof Values, values: Values): fc.Arbitrary<Column> {
  return fc
    .constantFrom(...PLAIN_HEADINGS[kind])
    .map((heading) => ({ heading, cells: values[kind] }));
}

function extendedColumn(kind: keyof Values, values: Values): fc.Arbitrary<Column> {
  return fc.tuple(plainColumn(kind, values), forms, words).map(([column, form, word]) => ({
    ...column,
    heading: form.replace(/[HW]/g, (letter) => (letter === "H" ? column.heading : word)),
  }));
}

function someColumns(columnOf: typeof plainColumn, values: Values): fc.Arbitrary<Column[]> {
  return fc
    .subarray([...KINDS], { minLength: 1 })
    .chain((kinds) => fc.tuple(...kinds.map((kind) => columnOf(kind, values))));
}

function inAnyOrder(columns: Column[]): fc.Arbitrary<Column[]> {
  return fc.shuffledSubarray(columns, { minLength: columns.length });
}

function read(columns: readonly Column[]): PeopleFile {
  const table = columns.map(({ heading, cells }) => [heading, ...cells]);
  const lines = [0, 1, 2].map((row) => table.map((cells) => cells[row]).join(","));
  return readPeople(Buffer.from(lines.join("\n")));
}

test("a column with any bracket or further word gives nobody another person's value", async () => {
  const files = fc
    .tuple(someColumns(plainColumn, OWN), someColumns(extendedColumn, MANAGERS))
    .chain(([own, others]) =>
      fc.record({
        own: fc.constant(own),
        others: fc.constant(others),
        all: inAnyOrder([...own, ...others]),
      }),
    );
  await fc.assert(
    fc.property(files, ({ own, others, all }) => {
      const { people, warnings } = read(all);
      expect(people).toEqual(read(own).people);
      for (const { heading } of others) expect(warnings.join()).toContain(`"${heading}"`);
    }),
    { numRuns: 500 },
  );
});

test("a plain heading counts before a person's other address, wherever it stands", async () => {
  const home: Values = { ...OWN, email: ["ann.lee@home.example", "cy.oz@home.example"] };
  const files = fc
    .tuple(plainColumn("name", OWN), plainColumn("email", OWN), extendedColumn("email", home))
    .chain(inAnyOrder);
  await fc.assert(
    fc.property(files, (columns) => {
      expect(read(columns).people.map(({ email }) => email)).toEqual(OWN.email);
    }),
  );
});

test("after any unknown column, a second address must resemble its row", async () => {
  const firsts = fc.constantFrom("UPN", "Email", "Email (Arbeit)");
  await fc.assert(
    fc.property(firsts, words, plainColumn("email", MANAGERS), (first, heading, second) => {
      const { people } = read([
        { heading: "Name", cells: OWN.name },
        { heading: first, cells: OWN.email },
        { heading, cells: MANAGERS.name },
        second,
      ]);
      expect(people.map(({ email }) => email)).toEqual(OWN.email);
    }),
  );
});

test("without a plain heading, the columns of two people are refused", async () => {
  const files = inAnyOrder([
    { heading: "Name (Staff)", cells: OWN.name },
    { heading: "Email (Staff)", cells: OWN.email },
    { heading: "Name (Mgr)", cells: MANAGERS.name },
    { heading: "Email (Mgr)", cells: MANAGERS.email },
  ]);
  await fc.assert(
    fc.property(files, (columns) => void expect(() => read(columns)).toThrow(UsageError)),
  );
});

test.each([
  ["Name,Email (Home),Email (Work)\nAnn Lee,ann@home.example,e7@x.org", "e7@x.org"],
  ["Name,Email (required)\nAnn Lee,alee@x.org", "alee@x.org"],
  ["Name (required),Email\nAnn Lee,alee@x.org", "alee@x.org"],
  ["Name (required),Email (optional)\nAnn Lee,alee@x.org", "alee@x.org"],
  ["Name (First),Name (Last),Email\nAnn,Lee,e7@x.org", "e7@x.org"],
  ["First Name [Required],Last Name [Required],Email [Required]\nAnn,Lee,e7@x.org", "e7@x.org"],
])("the brackets of %j lose nothing", (file, email) => {
  expect(readPeople(Buffer.from(file)).people).toMatchObject([{ name: "Ann Lee", email }]);
});

test("a status with any further word is skipped or warned of", async () => {
  const statuses = fc.constantFrom("active", "aktiv", "enabled", "employee", "user", "pending");
  await fc.assert(
    fc.property(statuses, forms, words, (status, form, word) => {
      const cell = form.replace("H", status).replace("W", word);
      const { skipped, warnings } = read([
        { heading: "Name", cells: OWN.name },
        { heading: "Status", cells: ["Active", cell] },
      ]);
      expect([...skipped.map(({ message }) => message), ...warnings]).toEqual([
        expect.stringContaining(`"Status" is "${cell}"`),
      ]);
    }),
  );
});
