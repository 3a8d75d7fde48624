import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { FilterParser } from "ldapts";
import { expect, test } from "vitest";
import { filterIn, ldapServers } from "./ldap.ts";
import { parseConfig } from "./load.ts";

const NODES = "nodes: [{id: 1, host: 127.0.0.1, port: 1, db_path: a}]";

function parse(more: Record<string, string>) {
  const settings = {
    preset: "openldap",
    urls: "ldaps://dc.test",
    bind_dn: "CORP\\parley",
    base_dn: "OU=Our People, DC=test",
    ...more,
  };
  const lines = Object.entries(settings).map(([key, value]) => `  ${key}: ${value}\n`);
  return parseConfig("/etc/config.yaml", `${NODES}\nldap:\n${lines.join("")}`);
}

test("P10: a connection beyond loopback is encrypted, or there is a warning", () => {
  const urls = '[LDAPS://DC.test/, ldap://dc.test:3268, "ldap://[::1]"]';
  const { ldap, warnings } = parse({ urls });
  expect(ldap && ldapServers(ldap)).toMatchObject([
    { host: "dc.test", port: 636, security: "tls" },
    { host: "dc.test", port: 3268, security: "starttls" },
    { host: "::1", port: 389, security: "none" },
  ]);
  expect(warnings).toEqual([]);
  expect(parse({ urls, start_tls: "no" }).warnings).toEqual([
    expect.stringContaining("go to ldap://dc.test:3268 unencrypted"),
  ]);
});

test("names keep their spelling, and paths begin at the file", () => {
  const { ldap } = parse({
    admin_groups: "cn=a,dc=test",
    user_groups: "[007, Our\u00a0Ga\u0308ste]",
    ca_file: "ca.pem",
  });
  expect(ldap).toMatchObject({
    admin_groups: ["cn=a,dc=test"],
    user_groups: ["007", "Our Gäste"],
    ca_file: "/etc/ca.pem",
  });
});

test.each([
  ["urls", "dc.test", "a URL such as ldaps://"],
  ["urls", "ldaps://dc.test:99999", "a URL such as ldaps://"],
  ["urls", "ldaps://dc.test/dc=test", "a URL such as ldaps://"],
  ["base_dn", "example.org", "a DN such as"],
  ["user_filter", "(&(a=b)(c=d)", "an LDAP filter"],
  ["user_filter", "(a=b)(c=d)", "an LDAP filter"],
  ["user_filter", "(uid=%s)", "which Parley adds"],
  ["user_filter", "", "is empty"],
  ["allowed_groups", "", "is empty"],
  ["guest_groups", "[cn=guests,dc=test]", "put each DN in quotes"],
  ["attributes", "{id: dn}", "a DN changes"],
])("%s: %s is refused", (key, value, message) => {
  expect(() => parse({ [key]: value })).toThrow(message);
});

test("the manual's examples are valid", () => {
  const manual = readFileSync("docs/administering/ldap.md", "utf8");
  const examples = manual.match(/(?<=```yaml\n)[^`]+/g) ?? [];
  expect(examples.map((yaml) => parseConfig("a.yaml", yaml + NODES).warnings)).toEqual([[], []]);
});

test("a filter may use a matching rule", () => {
  const filter = "(memberOf:1.2.840.113556.1.4.1941:=CN=R & D,DC=test)";
  expect(filterIn(filter)).toBe(filter);
});

test("ldapts takes every filter that the settings accept", async () => {
  const unit = fc.constantFrom(..."()&|!*=:\\ a", "(a=b)", "(&", "(!", "a=", ":=", ">=", "\\2a");
  const accepted = fc
    .string({ unit, maxLength: 8 })
    .map(filterIn)
    .filter((one) => one !== undefined);
  await fc.assert(fc.property(accepted, (filter) => void FilterParser.parseString(filter)));
});

test.each([
  ["guest_groups", "allowed_groups", "does not reach LDAP passwords"],
  ["guest_groups", "guest_groups", "either makes a guest"],
  ["admin_groups", "admin_groups", "LDAP decides"],
  ["admin_groups", "guest_groups", "a former admin"],
  ["name", "guest_groups", undefined],
])("P12: sign_on.%s beside ldap.%s: %s", (ofProvider, ofLdap, warning) => {
  const signOn = `sign_on: {issuer: "https://id.test", client_id: a, ${ofProvider}: g}`;
  const { warnings } = parse({ [ofLdap]: `g\n${signOn}` });
  expect(warnings).toEqual(warning ? [expect.stringContaining(warning)] : []);
});
