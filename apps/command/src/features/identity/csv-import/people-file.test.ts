import { bestOf } from "@parley/import/people";
import { UsageError } from "@parley/platform/usage-error";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { withEarlierAccounts } from "./earlier-accounts.ts";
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
    "an unknown header": `notandi,nafn,netfang\n${BODY}`,
    "a Finnish header": `tunnus,nimi,sähköposti\n${BODY}`,
    "a Polish header": "Imię;Nazwisko;E-mail\nZoë;Šimek;zoe@x.org\nJosé;O’Neil;jose@x.org",
    "a second header": `${PLAIN}Login,Full name,Mail\n`,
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

test.each([
  ["Name,Email,Manager,Email\nPia Oz,,Big Boss,boss@x.org", "Pia Oz", ""],
  ["Name,Email,Manager,Email address\nPia Oz,,Big Boss,boss@x.org", "Pia Oz", ""],
  ["Name,Email,Email (manager)\nPia Oz,,boss@x.org", "Pia Oz", ""],
  ["Name,Email,Name\n,al@x.org,Big Boss", "al", "al@x.org"],
  ["Name,Email,Manager,Full name\n,al@x.org,7,Big Boss", "al", "al@x.org"],
  ["Full name,Display name,Email,Work email\n,Al Li,,al@x.org", "Al Li", "al@x.org"],
  ["Name,Mail,Title,UPN\nAl Li,,Cook,al@x.org", "Al Li", "al@x.org"],
  ["Name,UPN,Manager,Email\nAl Li,al@x.org,Big Boss,boss@x.org", "Al Li", "al@x.org"],
  ["Name,Login,Manager,Email\nAl Li,al@x.org,Big Boss,boss@x.org", "Al Li", "al@x.org"],
  ["Name,Company Email,Reports to,Email\nAl Li,al@x.org,7,boss@x.org", "Al Li", "al@x.org"],
  ["Name,Email,Manager,Business Email\nPia Oz,,Big Boss,boss@x.org", "Pia Oz", ""],
  ["Name,Work Email,Email (Manager)\nPia Oz,,boss@x.org", "Pia Oz", ""],
  ["Name,Email (Manager)\nPia Oz,boss@x.org", "Pia Oz", ""],
  ["Name,Email (Manager),Email\nAl Li,boss@x.org,al@x.org", "Al Li", "al@x.org"],
  ["First,Last,Email,Manager,Name,Email\nPia,Oz,,7,Big Boss,boss@x.org", "Pia Oz", ""],
  ["Name,UPN,Title,Mail\n李明,e7@x.org,Cook,ming@x.org", "李明", "ming@x.org"],
  ["Name,UPN,Title (Mgr),Mail\n李明,e7@x.org,Chef,wei@x.org", "李明", "e7@x.org"],
  ["Name,UPN,Mail\n李明,e7@x.org,ming@x.org", "李明", "ming@x.org"],
  ["Name,UPN,Manager,Mail\nPia Oz,e7@x.org,Big Boss,pia.oz@x.org", "Pia Oz", "pia.oz@x.org"],
  ["Name,Mail,Manager,UPN\nPia Oz,,Big Boss,poz@x.org", "Pia Oz", "poz@x.org"],
  ["First,Last,Manager,Display name\nPia,Oz,Big Boss,Dr Pia Oz", "Dr Pia Oz", ""],
  ["Name (Manager),Email (Manager)\nBig Boss,e7@x.org", "Big Boss", "e7@x.org"],
])("in %j, nobody gets another person's value", (file, name, email) => {
  expect(read(file).people.map((one) => [one.name, one.email ?? ""])).toEqual([[name, email]]);
});

test.each([
  "Al Li,al@x.org,7,boss@x.org\nPia Oz,pia@x.org,7,boss@x.org",
  "Al Li,al@x.org,7,pia@x.org\nPia Oz,pia@x.org,,",
])("under any heading, a second address that others have too is not used: %j", (rows) => {
  const { people, warnings } = read(`Name,UPN,Esimies,Email\n${rows}`);
  expect(people.map(({ email }) => email)).toEqual(["al@x.org", "pia@x.org"]);
  expect(warnings).toEqual(['Did not use "Esimies", "Email".']);
});

test("a dry run warns of a username that no new account can have", () => {
  expect(read("Name,Email\nAl Li,al@x.org\nTeam,All@x.org").warnings).toEqual([
    expect.stringContaining("No new account can be named all,"),
  ]);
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

test("a header with one known heading is split at its delimiter", () => {
  expect(names("#,Name\n1,Ann Lee")).toEqual(["ann.lee: Ann Lee"]);
  expect(names("Name (full),Team\nAnn Lee,Legal")).toEqual(["ann.lee: Ann Lee"]);
  expect(names("Name (family, given)\nLee, Ann")).toEqual(["lee.ann: Lee, Ann"]);
});

test("headings in other languages keep whole names", () => {
  expect(names("Nome;Sobrenome\nRui;Melo")).toEqual(["rui.melo: Rui Melo"]);
  expect(names("ФИО\nОлег Ким")).toEqual(["олег.ким: Олег Ким"]);
  expect(names("nimi\nbo")).toEqual(["nimi: nimi", "bo: bo"]);
});

test.each([
  "team\nann\nbo",
  "Starfsmaður\nAnn Lee\nBo Ek",
  "Nom du salarié\nAnn Lee\nBo Ek",
  "Notandi;Starfsmaður\nann;Ann Lee\nbo;Bo Ek",
])("the unknown heading of %j is reported, and is nobody", (file) => {
  expect(read(file)).toMatchObject({ people: [{ line: 2 }, { line: 3 }], skipped: [{ line: 1 }] });
});

test("the columns that were used, ignored or guessed are named", () => {
  expect(read("Nafn,Mail,Enabled,\nAnn Lee,ann@x.org,true,")).toMatchObject({
    columnsUsed: 'Used "Mail" as email, "Enabled" as status.',
    warnings: ['Did not use "Nafn".', expect.stringContaining('the heading "name"')],
  });
  expect(read("Ann Lee,7,ann@x.org")).toMatchObject({
    columnsUsed: "Used column 1 as name, column 3 as email.",
    warnings: [expect.stringContaining("guessed"), "Did not use column 2."],
  });
  expect(read(PLAIN).warnings).toEqual([]);
});

test("an account column gives usernames only if it looks like them", () => {
  const usernames = (...accounts: string[]) =>
    read(`Name,Account\nAnn Lee,${accounts[0]}\nBo Orr,${accounts[1]}`).people.map(
      ({ username }) => username,
    );
  expect(usernames("u17", "u18")).toEqual(["u17", "u18"]);
  expect(usernames("ALee", "BOrr")).toEqual(["ALee", "BOrr"]);
  expect(usernames("Sales", "Legal")).toEqual(["ann.lee", "bo.orr"]);
  expect(usernames("sales", "sales")).toEqual(["ann.lee", "bo.orr"]);
});

test("Microsoft's sign-in name stands in for the email, and a display name stays as it is", () => {
  const file = `userPrincipalName,displayName,givenName,surname,mail
bek@x.org,"Ek, Bo",Bo,Ek,
liz@x.org,Liz Orr,Elisa,,
cfox@x.org,Cy Fox (Legal),Cy,Fox,cy.fox@x.org
dee_y.org#EXT#@x.org,Dee,,,`;
  expect(readPeople(Buffer.from(file), { include: ["guests"] }).people).toEqual([
    { line: 2, username: "bek", name: "Ek, Bo", email: "bek@x.org" },
    { line: 3, username: "liz", name: "Liz Orr", email: "liz@x.org" },
    { line: 4, username: "cy.fox", name: "Cy Fox (Legal)", email: "cy.fox@x.org" },
    { line: 5, username: "dee", name: "Dee", email: "dee@y.org" },
  ]);
  const payroll = "Preferred Name,Legal Name,Business Email\nLiz Orr,Elisa Orr,lo@x.org";
  expect(names(payroll)).toEqual(["lo: Liz Orr"]);
});

test.each([
  ["inactive", "status", "Primary Owner", "Bo Ek,Deactivated"],
  ["inactive", "Status [READ ONLY]", "Active", "Bo Ek,Suspended"],
  ["inactive", "Employment status", "", "Bo Ek,Terminated - voluntary"],
  ["inactive", "Statut", "Actif", "Bo Ek,Désactivé"],
  ["inactive", "accountEnabled", "True", "Bo Ek,False"],
  ["inactive", "Enabled", "PRAWDA", "Bo Ek,FAŁSZ"],
  ["inactive", "Block credential", "False", "Bo Ek,True"],
  ["guests", "status", "Member", "Bo Ek,Multi-Channel Guest"],
  ["guests", "User principal name", "ann@x.org", "Bo Ek,bo_y.org#EXT#@x.org"],
  ["bots", "is_bot", "0", "Builder,1"],
  ["bots", "userType", "Member", "Backup Service Account,Member"],
  ["rooms", "RecipientTypeDetails", "UserMailbox", "Attic,RoomMailbox"],
] as const)(
  "%s are skipped by the column %s, unless they are included",
  (mark, heading, ordinary, row) => {
    const file = Buffer.from(`name,${heading}\nAnn Lee,${ordinary}\n${row}`);
    const rest = { problems: [], warnings: [] };
    expect(readPeople(file)).toMatchObject({
      people: [{ line: 2 }],
      marked: [{ marks: [mark] }],
      skipped: [{ line: 3 }],
      ...rest,
    });
    expect(readPeople(file, { include: [mark] })).toMatchObject({
      people: [{ line: 2 }, { line: 3 }],
      skipped: [],
      ...rest,
    });
  },
);

test("a status that we don't know is imported with a warning", () => {
  expect(read("name,Status\nAnn Lee,On leave")).toMatchObject({
    people: [{ line: 2 }],
    warnings: ['Did not skip rows where "Status" is "On leave".'],
  });
});

test.each([
  'name,email,note\nAnn Lee,a@x.org,"tall\nBo Ek,b@x.org,\nCy Fox,c@x.org,"short"\nEve Poe,e@x.org,',
  'name, email, note\nAnn Lee, a@x.org, "tall\nBo Ek, b@x.org, new\nCy Fox, c@x.org, 6\'2"\nEve Poe',
  'name\tteam\nAnn Lee\t"\nBo Ek\tLegal\nCy Fox\t"\nEve Poe\tSales',
  'name,email\n"Ann Lee,a@x.org\nBo Ek,b@x.org\n"Cy Fox",c@x.org\nEve Poe,e@x.org',
  'name\n"Ann Lee\nBo Ek\nCy Fox"\nEve Poe',
])("the rows that a stray quotation mark swallows in %j are reported", (file) => {
  expect(read(file)).toMatchObject({
    people: [{ line: 5, name: "Eve Poe" }],
    problems: [{ line: 2, message: expect.stringContaining("up to line 4") }],
  });
});

test("a cell may have line breaks", () => {
  const file = 'name,address\n"Ann\nLee","1 High St,\nLeeds, UK"\nBo Ek,"pays\n1,000"';
  expect(read(file)).toMatchObject({
    people: [
      { line: 2, name: "Ann Lee" },
      { line: 5, name: "Bo Ek" },
    ],
    problems: [],
    warnings: expect.arrayContaining([expect.stringContaining("lines 2–4, 5–6")]),
  });
});

test.each(["<b>Ann Lee</b>", "Ann&nbsp;Lee", '"Ann Lee,"tall"'])("%s gives no username", (name) => {
  expect(read(`name,note\n${name}`).problems).toMatchObject([{ line: 2 }]);
});

test("P11: no long run of marks is normalised, which takes quadratic time", () => {
  const normalize = vi.spyOn(String.prototype, "normalize");
  const marks = (count: number) => `a${"\u0301".repeat(count)}${"\u0316".repeat(count)}`;
  const { problems } = read(`name\n${marks(10_000)}\n${"b".repeat(10_000)}`);
  const texts = normalize.mock.contexts.map(String);
  normalize.mockRestore();
  expect(problems).toMatchObject([{ line: 2 }, { line: 3 }]);
  expect(texts.filter((text) => text.length > 2_000 || /\p{M}{31}/u.test(text))).toEqual([]);
});

test("any file is refused in words, or every line with text is accounted for", async () => {
  const piece = fc.constantFrom(
    ...["name", "Status", "mail", "Account", "Ann Lee", "bo", "Bot", "cy@x.org", "é", "?", "7"],
    ...[",", ",", ";", "\t", " ", '"', "\n", "\n", "\r\n", "\xc3\xa9", "\xff", "\x81"],
  );
  const files = fc.array(piece, { maxLength: 40, size: "max" });
  await fc.assert(
    fc.property(files, fc.constantFrom({}, { encoding: "gbk" }), (pieces, options) => {
      const text = `name,mail\n${pieces.join("")}`;
      let file: ReturnType<typeof read>;
      try {
        file = readPeople(Buffer.from(text, "latin1"), options);
      } catch (cause) {
        return cause instanceof UsageError;
      }
      const people = withEarlierAccounts(file, []);
      const told = new Set([...people, ...file.skipped, ...file.problems].map(({ line }) => line));
      const rows = bestOf(file.sheets).rows.filter(({ line }) => told.has(line));
      return text.split(/\r?\n/).every((line, at) => {
        const isTold = rows.some((row) => row.line <= at + 1 && at + 1 <= row.lastLine);
        // A header is the only row that goes without a remark.
        return isTold || !/Ann|bo|cy@/.test(line) || /name|mail|Account/.test(line);
      });
    }),
    { seed: 1, numRuns: 1_000 },
  );
});

test("no cell of the output is a formula, wherever a spreadsheet splits it", () => {
  expect(csvLine(["=1+1", " @a", "-b", "c;=1", "Zoë"], ",")).toBe("'=1+1,'@a,'-b,c;'=1,Zoë\n");
});
