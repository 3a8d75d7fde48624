// Each key of a release's reference gets generated values, in a file that is otherwise valid.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { parseDocument } from "yaml";
import { programBefore } from "../../../harness/program-before.ts";
import { configParserOf } from "../sources.ts";
import { joined, oneOf, REFUSED, type Reader, repeated } from "./compare.ts";
import { duration } from "./times.ts";

const NODES = "nodes:\n  - id: 1\n    host: 127.0.0.1\n    port: 7400\n    db_path: parley.db";
/** What a section needs, whichever of its keys is set. */
const REQUIRED: Readonly<Record<string, string>> = {
  "backup.to": "s3://backups/chat",
  "files.bucket": "s3://files/chat",
  "https.domain": "chat.example.org",
  "sign_on.issuer": "https://id.example.org",
  "sign_on.client_id": "chat",
  "mail.host": "smtp.example.org",
  "mail.from": "chat@example.org",
  "mail.oauth.grant": "service_account",
  "ldap.preset": "openldap",
  "ldap.urls": "ldaps://ldap.example.org",
  "ldap.bind_dn": "cn=parley,dc=example,dc=org",
  "ldap.base_dn": "dc=example,dc=org",
  "calls.turn.urls": "turn:turn.example.org:3478",
};

const number = fc.oneof(
  joined(fc.nat(64)),
  joined(fc.nat(9_000)),
  oneOf("010|0x10|1e3|1_000|1.000|2.5|9999999999999"),
);
const name = oneOf(
  "chat|Staff|eu-west-1|two words|007|1.10|1e3|0x1F|12345678901234567890|True|no|off|null",
);
const host = oneOf("localhost|127.0.0.2|::1|Chat.Example.org|example.org.|bücher.example");
const network = oneOf("10.0.0.7|10.0.0.0/8|192.168.1.1/24|fd00::/8");

function listOf(item: fc.Arbitrary<string>): fc.Arbitrary<string> {
  const items = oneOf(", |,|; | ").chain((between) => repeated(item, between, 2));
  return fc.oneof(items, joined("[", items, "]"));
}

/** By the reference's words for what a key takes. The first match counts. */
const VALUES: readonly (readonly [RegExp, fc.Arbitrary<string>])[] = [
  [/^a whole number/, number],
  [/^a duration/, fc.oneof(number, duration)],
  [/^a size/, joined(number, oneOf("|k|KB|KiB|M|MB| MiB|gb|Gi"))],
  [/^true or false/, oneOf("true|false|True|yes|no|on|off|1|0")],
  [/list.*networks/, listOf(network)],
  [/list.*host:port/, listOf(joined(host, oneOf("|:7401")))],
  [/list.*domains/, listOf(joined(oneOf("||@"), host))],
  [/list.*turn:/, listOf(joined(oneOf("turn:|turns:"), host, oneOf("|:3478|:443?transport=tcp")))],
  [/^a list of \S+ URLs$/, listOf(joined(oneOf("ldaps://|ldap://"), host, oneOf("|:636|/")))],
  [/^a DN/, oneOf("dc=example,dc=org|OU=Sales, DC=corp|cn=Lee\\, Tom,dc=org|parley@example.org")],
  [/^an LDAP filter/, oneOf("(department=Sales)|department=Sales|(&(a=1)(!(b=*)))|(cn=a\\2a)")],
  [/^a list/, listOf(fc.oneof(name, oneOf("cn=staff,dc=example|/staff")))],
  [/s3:/, oneOf("s3://bucket|s3://bucket/a/b/|S3://bucket|backups|../backups|nas:backups|2026")],
  [/^a (path|folder)/, joined(oneOf("|||./|../|/srv/|~/|$HOME/"), name, oneOf("||/|-{id}"))],
  [/https/, joined(oneOf("https://|https://|http://|"), host, oneOf("||/|:443|:8443|/realm/"))],
  [/@|email/, oneOf("chat@example.org|Chat <Chat@Example.org>|Acme, Inc. <chat@example.org>")],
  [/without a port/, host],
];

function valuesFor(takes: string): fc.Arbitrary<string> {
  const [, choices] = /^one of (.*)/.exec(takes) ?? [];
  const fitting = choices
    ? oneOf(...choices.split(", "))
    : (VALUES.find(([words]) => words.test(takes))?.[1] ?? name);
  return fc.oneof(
    { arbitrary: fitting, weight: 6 },
    joined('"', fitting, '"'),
    oneOf("|~|none|0|[]"),
  );
}

/** `line` is such as "mail.port: 25". Its value goes into the file as it is written. */
function fileWith(line: string): string {
  const [, key = "", value = ""] = /^(\S+): (.*)/.exec(line) ?? [];
  const file = parseDocument(NODES);
  for (const [other, given] of Object.entries(REQUIRED)) {
    if (key.startsWith(other.replace(/\w+$/, ""))) file.setIn(other.split("."), given);
  }
  file.setIn(key.replace("[]", ".0").split("."), "VALUE");
  return String(file).replace("VALUE", () => value);
}

export const settings: Reader = {
  name: "settings",
  cases: 3_000,
  inputs(release) {
    programBefore(release);
    const reference = readFileSync(join(release.root, "docs/reference/settings.md"), "utf8");
    const rows = [...reference.matchAll(/^\| `(\S+)` \| (.*?) \|/gm)];
    const lines = rows.map(([, key = "", takes = ""]) => joined(key, ": ", valuesFor(takes)));
    return fc.record({ text: fc.oneof(...lines) });
  },
  read(inputs, release) {
    const parseConfig = configParserOf(release);
    return inputs.map(({ text }) => {
      const file = fileWith(text);
      try {
        const config = parseConfig(join(import.meta.dirname, "any.yaml"), file, {
          forCertificates: true,
        });
        // Warnings are for people.
        return { ...config, tls: config.tls?.filesOf(1), warnings: undefined };
      } catch (error) {
        if (error instanceof Error && error.constructor.name === "ConfigError") return REFUSED;
        throw error;
      }
    });
  },
};
