import { expect, test } from "vitest";
import { readPeople } from "./people-file.ts";
import { csvLine } from "./spreadsheet.ts";

const read = (file: string | Buffer) => readPeople(Buffer.from(file));
const names = (file: string | Buffer) =>
  read(file).people.map(({ username, name }) => `${username}: ${name}`);

const BODY = "zoe,Zoë Šimek,z@example.org\njose,José O’Neil,j@example.org\n";
const PLAIN = `username,name,email\n${BODY}`;
const utf16 = () => Buffer.from(`\ufeff${PLAIN.replaceAll(",", "\t")}`, "utf16le");

test.each(
  Object.entries({
    "a header": PLAIN,
    "no header": BODY,
    "title rows": `Acme, Inc.\nAs of May,,\n\n${PLAIN}`,
    "a title and no header": `Acme Corporation,,\n${BODY}`,
    "an unknown header": `tunnus,nimi,sähköposti\n${BODY}`,
    "semicolons, a BOM and CRLF": `\ufeff${PLAIN.replaceAll(",", ";").replaceAll("\n", "\r\n")}`,
    "a sep= line": `sep=~\n${PLAIN.replaceAll(",", "~")}`,
    "UTF-16 and tabs": utf16(),
    "big-endian UTF-16": utf16().swap16(),
    "Windows-1252": Buffer.from(PLAIN.replace("Š", "\x8a").replace("’", "\x92"), "latin1"),
    "decomposed accents": PLAIN.normalize("NFD"),
    "blank rows and a total": `${PLAIN.replaceAll("\n", "\n,,\n\n")}Total,2,`,
    "everything twice": PLAIN + PLAIN,
    "split names": "Nr;Name;Vorname;E-Mail\n1;Šimek;Zoë;Zoe@x.org\n2;O’Neil;José;jose@x.org",
    mailboxes: "Zoë Šimek <zoe@x.org>\nJosé O’Neil <jose@x.org>",
  }),
)("a file with %s gives the same people", (_, file) => {
  expect(names(file)).toEqual(["zoe: Zoë Šimek", "jose: José O’Neil"]);
  expect(read(file).problems).toEqual([]);
});

test("usernames are derived from real names or emails", () => {
  expect(names("Staff list\nJosé O'Neil\n李明")).toEqual(["jose.oneil: José O'Neil", "李明: 李明"]);
  expect(names("Acme\nAnn.Lee@x.org\nbo@x.org")).toEqual(["ann.lee: ann.lee", "bo: bo"]);
  expect(names("Name\nLee, Ann")).toEqual(["lee.ann: Lee, Ann"]);
});

test("a person whose name looks like a title is not skipped", () => {
  expect(names("Name\nAnna List\nGuest 1")).toEqual(["anna.list: Anna List", "guest.1: Guest 1"]);
  expect(names("Guest 1\nGuest 2")).toEqual(["guest.1: Guest 1", "guest.2: Guest 2"]);
});

test("bad rows are reported by line, and the others are kept", () => {
  const { people, problems } = read(
    "username,email\nann,a@x.org\n\nANN,b@x.org\nb c,c@x.org\ndee,",
  );
  expect(people.map(({ username }) => username)).toEqual(["ann", "dee"]);
  expect(problems).toEqual([
    { line: 4, message: expect.stringContaining("already on line 2") },
    { line: 5, message: expect.stringContaining("A username can only contain") },
  ]);
});

test("without an email, a row is a repeat only if all its cells match", () => {
  expect(read("Name;Department\nAnn Lee;Sales\nAnn Lee;Legal\nAnn Lee;Sales")).toMatchObject({
    people: [{ line: 2 }],
    problems: [{ line: 3 }],
    skipped: [{ line: 4 }],
  });
  expect(read("Email;Department\nann@x.org;Sales\nann@x.org;Legal").problems).toEqual([]);
});

test.each([
  ["No people found", ""],
  ["save it as CSV", "PK\x03\x04\x14\0"],
  ["line 3 is never closed", 'name\nAnn\n"Bo\nCy'],
  ["Add a header", "Ann,Sales\nBo,Legal"],
  ["Add a header", "Ann Lee,sales\nBo Ek,legal"],
  ["Split it", "a\n".repeat(50_001)],
])("an unusable file is refused with '%s'", (message, file) => {
  expect(() => read(file)).toThrow(message);
});

test("no cell of the output is a formula, wherever a spreadsheet splits it", () => {
  expect(csvLine(["=1+1", " @a", "-b", "c;=1", "Zoë"], ",")).toBe("'=1+1,'@a,'-b,c;'=1,Zoë\n");
});
