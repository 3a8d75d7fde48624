// Names keep their spelling, and a likely slip gets a warning, but never stops a start.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readClaims } from "../../../apps/server/src/features/identity/single-sign-on/claims.ts";
import type { SignOnConfig } from "./company.ts";
import { ConfigError } from "./config-error.ts";
import { type ClusterConfig, parseConfig } from "./load.ts";

const NODES = "nodes: [{id: 1, host: 127.0.0.1, port: 7400, db_path: n.db}]\n";
const SIGN_ON = "sign_on:\n  issuer: https://id.example.org\n  client_id: parley\n";
const FLOW = "sign_on: {issuer: https://id.example.org, client_id: parley, ";
const ENTRA = "sign_on:\n  client_id: a\n  issuer: https://login.microsoftonline.com";
const FILES = "files:\n  bucket: s3://chat\n";
const DN = "cn=guests,ou=groups,dc=example,dc=org";

const load = (text: string): ClusterConfig => parseConfig("/etc/c.yaml", NODES + text);

function roleOf({ signOn }: ClusterConfig, group: string): string {
  const { admin, guest } = readClaims(signOn as SignOnConfig, { groups: [group] });
  return guest ? "guest" : admin ? "admin" : "member";
}

test.for(["0012345", "1e3", "0x1f", "0o17", "1.10", "+5", ".inf", "no", "9".repeat(30), "1_0"])(
  "%s keeps its spelling in every name, id and path",
  (word) => {
    const text = `
nodes: [{id: 1, host: 127.0.0.1, port: 7400, db_path: ${word}}]
data_dir: ${word}
sign_on:
  issuer: https://id.example.org
  <<: {client_id: &id ${word}}
  name: *id
  groups_claim: ${word}
  client_secret_file: ${word}
  admin_groups: ${word}
  guest_groups: [a, ${word}]
mail: {host: smtp, from: a@example.org, username: ${word}, password_file: ${word}}
files: {bucket: "s3://chat", region: ${word}}
kubernetes: {stateful_set: ${word}}
`;
    const quoted = text.replace(/(?<= )[^\s,}\]]+/g, (one) => (one === word ? `"${word}"` : one));
    for (const version of ["", "%YAML 1.1\n---"]) {
      const config = parseConfig("/etc/c.yaml", version + text);
      expect(config.signOn).toMatchObject({ client_id: word, guest_groups: ["a", word] });
      expect(config).toEqual(parseConfig("/etc/c.yaml", version + quoted));
      expect(config.warnings).toEqual([]);
    }
  },
);

test("numbers keep their value, and `false` or an alias is no name", () => {
  expect(load("limits: {sessions_max: 1e3, sends_burst: 0x1f}").tuning).toMatchObject({
    sessionsMax: 1_000,
    sendsBurst: 31,
  });
  expect(() => load(`${SIGN_ON}  admin_groups: false`)).toThrow("false is not a group");
  expect(() => load(`${SIGN_ON}  guest_groups: *-outside`)).toThrow(/:5:17: .* put it in quotes/);
  expect(() => load("backup: {to: false}")).toThrow("false is not a folder");
});

test.for([
  ["after a comma", `${SIGN_ON}  guest_groups: contractors, vendors`],
  ["after a semicolon", `${SIGN_ON}  guest_groups: contractors; vendors`],
  ["in one pair of quotes", `${SIGN_ON}  guest_groups: "contractors,vendors"`],
  ["in one item", `${SIGN_ON}  guest_groups:\n    - contractors, vendors`],
  ["without dashes", `${SIGN_ON}  guest_groups:\n    contractors\n    vendors`],
  ["indented too far", `${SIGN_ON}  guest_groups:\n    - contractors\n      - vendors`],
  ["inside braces", `${FLOW}guest_groups: contractors, vendors}`],
])("groups %s make guests, but no admins", ([, text = ""]) => {
  const guests = load(text);
  expect(guests.warnings.at(-1)).toMatch(/^\/etc\/c.yaml:\d+:\d+: .*guest_groups .*"vendors"\]/);
  const roles = ["contractors", "vendors", "staff"].map((group) => roleOf(guests, group));
  expect(roles).toEqual(["guest", "guest", "member"]);

  const admins = load(text.replace("guest_groups", "admin_groups"));
  expect(admins.warnings.at(-1)).toContain("only the first reading makes admins");
  expect(roleOf(admins, "vendors")).toBe("member");
});

test.for([
  [DN, DN],
  [`["${DN}"]`, DN],
  [`\n    - ${DN}\n    - cn=other,dc=org`, DN],
  ["CN=Lee\\, Ann, OU=Outside, DC=org", "CN=Lee\\, Ann, OU=Outside, DC=org"],
  ['["Sales, external"]', "Sales, external"],
  ["Domain Guests", "Domain Guests"],
])("%s is one name, and gets no warning", ([written, name = ""]) => {
  const config = load(`${SIGN_ON}  guest_groups: ${written}`);
  expect(config.warnings).toEqual([]);
  const roles = [name, "Sales", "dc=org"].map((group) => roleOf(config, group));
  expect(roles).toEqual(["guest", "member", "member"]);
});

test.for([`[${DN}]`, `${DN}, cn=other,dc=org`, `cn=other,dc=org; ${DN}`])(
  "the distinguished name in %s makes guests",
  (written) => {
    const config = load(`${SIGN_ON}  guest_groups: ${written}`);
    expect([roleOf(config, DN), config.warnings.length]).toEqual(["guest", 1]);
  },
);

test.for([
  [`${FILES}  keep_deleted: 30`, ":4:17: files.keep_deleted has no unit, so it means 30 seconds"],
  [`${FILES}  keep_deleted: 6M`, "means 6 min; write 6min, or 6mo"],
  [`${FILES}  keep_deleted: 29d\nbackup: {to: b, keep: 30}`, "shorter than the 30d"],
  ["backup: {to: b, every: 24}", "means 24 seconds"],
  ["backup: {to: off}", 'a folder called "off"'],
  [`${SIGN_ON}  sign_in_lasts: "90"`, "means 90 seconds"],
  [`${SIGN_ON}  scopes: openid, email`, "only spaces"],
  [`${ENTRA}/common/v2.0`, "every sign-in is refused"],
  [`${ENTRA}/common/v2.0\n  allowed_domains: a.org\n  trust_email: true`, "any tenant can claim"],
  [`${SIGN_ON}  admin_groups: none`, 'the name "none"'],
  ["mail: {host: smtp, from: a@example.org, digest_after: 15}", "means 15 seconds"],
  ["limits: {token_ttl_ms: 86400}", "means 86400 ms"],
  ["limits: {login_pause_ms: 60}", "means 60 ms"],
  ["limits: {disk_reserve_bytes: 512}", "means 512 bytes"],
  ["limits: {sessions_max: 5.000}", "is read as 5;"],
  ["limits: {sessions_max: 5,000}", "limits.000 is not a setting"],
  ["backup:\n  to: b\n  encrypt_to:", "backup.encrypt_to is empty"],
  ["sealing_secret_file:", "sealing_secret_file is empty"],
  ["backup:", "backup is empty"],
  ["autopliot:", "autopliot is not a setting"],
])("%j starts, with a warning", ([text = "", warning = ""]) => {
  expect(load(text).warnings).toEqual([expect.stringContaining(warning)]);
});

test.for([
  `${FILES}  keep_deleted: 30s`,
  `${ENTRA}/organizations/v2.0\n  allowed_domains: a.org`,
  `${FILES}  keep_deleted: 2592000\nbackup: {to: b, keep: 30, every: 86400}`,
  `${FILES}backup: {to: b, keep: 30, every: 15m}`,
  "limits: {disk_reserve_bytes: 0, token_ttl_ms: 86400000, login_pause_ms: 50ms}",
  "mail: {host: smtp, from: a@example.org, security: none, timeout: 5, username: }",
])("%j is as meant", (text) => {
  expect(load(text).warnings).toEqual([]);
});

test("any text for guest_groups is refused with its line, or keeps the groups that YAML reads", async () => {
  const pieces = [...",;\\\"'[]{}-#:= ", "\n    ", "a", "007", "cn=", "dc=", "~", "&x ", "*x"];
  const written = fc
    .array(fc.constantFrom(...pieces), { maxLength: 12 })
    .map((all) => all.join(""));
  const groupsOf = (key: string, text: string) => {
    try {
      const { signOn } = load(`${SIGN_ON}  ${key}: ${text}`);
      return signOn?.guest_groups ?? signOn?.admin_groups ?? [];
    } catch (cause) {
      if (cause instanceof ConfigError) return [];
      throw cause;
    }
  };
  const check = (text: string) => {
    const admins = groupsOf("admin_groups", text);
    expect(groupsOf("guest_groups", text).slice(0, admins.length)).toEqual(admins);
  };
  await fc.assert(fc.property(written, check), { numRuns: 500 });
});
