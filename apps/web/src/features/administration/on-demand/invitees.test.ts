import * as fc from "fast-check";
import { expect, test } from "vitest";
import { findProblems, withProposedUsernames } from "./invitee-checks.ts";
import { inviteesIn } from "./invitees.ts";

const read = (text: string) => withProposedUsernames(inviteesIn(text));
const rows = (text: string) =>
  read(text).map((one) => [one.displayName, one.email, one.username, ...one.unused].join("|"));

test.each([
  "Ida Berg <Ida@X.org>",
  "'Ida Berg' <ida@x.org>;",
  "“Ida\u00a0Berg” ＜ida＠x.org＞",
  "ida@x.org (Ida Berg)",
  "An: Ida Berg <ida@x.org<mailto:ida@x.org>>",
  '"Ida\nBerg"\tida@x.org',
  "Ida Berg <\u202aida@x.org\u202c>",
  "=?utf-8?q?Ida_Berg?= <ida@x.org>",
  "Ida Berg <IDA@x.org>\nida@x.org",
  '"ida@x.org","Ida Berg"',
  "Name;Vorname;E-Mail\r\nBerg;Ida;ida@x.org\r\n;;",
  "| Name | Email |\n|---|---|\n| Ida Berg | ida@x.org |",
])("%j is one person", (text) => {
  expect(rows(text)).toEqual(["Ida Berg|ida@x.org|ida"]);
});

test.each([
  "To: Ida Berg [mailto:ida@x.org]",
  "- Ida Berg (ida@x.org)",
  "1. Ida Berg <ida@x.org>",
  "Ida Berg: ida@x.org",
  "Ida Berg: ida@x.org.",
  "Ask Ida at ida@x.org",
  "Ida\tBerg\tida@x.org",
])("the name in %j is doubtful, so it is shown but not used", (text) => {
  const unused = expect.arrayContaining([expect.stringContaining("Ida")]);
  expect(read(text)).toMatchObject([{ displayName: "", email: "ida@x.org", unused }]);
});

test.each([
  ["'a@x.org'; 'o'b@x.org'", ["|a@x.org|a", "|o'b@x.org|o.b"]],
  ["'a@x.org' <a@x.org>", ["|a@x.org|a"]],
  [
    "a@x.org b+c@x.org，a@y.org\tall@x.org",
    ["|a@x.org|a", "|b+c@x.org|b", "|a@y.org|a2", "|all@x.org|all2"],
  ],
  ['Berg, Ida <i@x.org>; "Roe; Bo" <b@x.org>', ["Berg, Ida|i@x.org|i", "Roe; Bo|b@x.org|b"]],
  ["Berg, Ida <i@x.org>, Roe, Bo <b@x.org>", ["Berg, Ida|i@x.org|i", "Roe, Bo|b@x.org|b"]],
  ["i@x.org (Ida Berg), b@x.org (Bo Roe)", ["Ida Berg|i@x.org|i", "Bo Roe|b@x.org|b"]],
  ["Ida <i@x.org> <b@x.org>", ["|i@x.org|i|Ida <i@x.org> <b@x.org>", "|b@x.org|b"]],
  ["7\tIda Berg\ti@x.org\t+46 8 12", ["Ida Berg|i@x.org|i|7|+46 8 12"]],
  [
    "Team\tBoss\tName\tEmail\tLogin\nLegal\tb@x.org\tIda\ti@x.org\tib",
    ["Ida|i@x.org|ib|Legal|b@x.org"],
  ],
  ["a@bücher.example, a@xn--bcher-kva.example", ["|a@bücher.example|a"]],
  ["@ann, bob\nann", ["||ann", "||bob"]],
])("%j gives its rows", (text, expected) => {
  expect(rows(text)).toEqual(expected);
});

test.each([
  ["Name\tEmail\tManager email\nIda Berg\t\tboss@x.org", "Ida Berg|||boss@x.org"],
  ["Name\tManager email\nIda Berg\tboss@x.org", "Ida Berg|||boss@x.org"],
  ["Name,Boss,Email\nBerg,Ida,boss@x.org,i@x.org", "|||Berg|Ida|boss@x.org|i@x.org"],
  ['Name,Email,Boss\n"Ida,,boss@x.org', '|||"Ida,,boss@x.org'],
])("with the headings of %j, no value comes from another column", (text, row) => {
  expect(rows(text)).toEqual([row]);
  expect(findProblems(read(text), false)).toEqual([{ email: "invite.needsEmail" }]);
});

test("what is no address gets a row with a problem", () => {
  const wrong = { email: "invite.needsEmail" };
  expect(findProblems(read("a@x.org, b@, c@x, Dee Roe"), false)).toEqual([{}, wrong, wrong, wrong]);
  expect(findProblems(read("ann"), false)).toEqual([{}]);
  expect(findProblems(read("ann"), true)).toEqual([wrong]);
});

test("corrections are checked too", () => {
  const changes = [
    {},
    { email: "A@x.org", username: "A" },
    { username: "c d", displayName: "c".repeat(999) },
  ];
  const changed = read("a@x.org b@x.org c@x.org").map((one, at) => ({ ...one, ...changes[at] }));
  expect(findProblems(changed, false)).toEqual([
    {},
    { email: "invite.twice", username: "invite.twice" },
    { username: "invite.needsUsername", displayName: "invite.tooLong" },
  ]);
});

test("no address is lost, whatever surrounds it", async () => {
  const noise = fc.array(fc.constantFrom(..."@.,;:<>()[]|'\" \n\t", "Ida", "Email"), {
    maxLength: 4,
  });
  const property = fc.property(fc.array(noise), (gaps) => {
    const shown = rows(gaps.map((gap, at) => `${gap.join("")} p${at}@x.org `).join("")).join();
    for (const at of gaps.keys()) expect(shown).toContain(`p${at}@x.org`);
  });
  await fc.assert(property, { numRuns: 1_000 });
});

test("a repeated heading gives nobody their manager's address", () => {
  expect(inviteesIn("Name,Email,Manager,Email\nPia Oz,,Big Boss,boss@example.org")).toMatchObject([
    { displayName: "Pia Oz", email: "", unused: ["Big Boss", "boss@example.org"] },
  ]);
});
