// The crowd on one ejabberd node. Wherever an operator has a choice, this takes the cheaper one.
import { createHmac, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { freePort } from "../../tests/harness/ports.ts";
import { inParallel } from "../load.ts";
import { archiveOf, runEjabberd } from "../peers/ejabberd.ts";
import { versionOf } from "../peers/packages.ts";
import type { Servers } from "../servers.ts";
import { textOfWords } from "../texts.ts";
import { type Certificate, certify } from "./certificate.ts";
import { type Employee, FIRST_WORDS, planCompany } from "./company.ts";
import type { Side } from "./person.ts";
import { socketsTrusting } from "./sockets.ts";
import { accountOf, nickOf, roomOf, XmppPerson } from "./xmpp-person.ts";
import { XmppStream } from "./xmpp-stream.ts";

const SCHEMA = "/usr/share/ejabberd/sql/lite.sql";
/** Idle schedulers would spin for a while, which would count as work. */
const NO_SPINNING = ["+sbwt", "none", "+sbwtdcpu", "none", "+sbwtdio", "none"];
const ROOMS_AT_ONCE = 16;
const TOKEN_LIFE_S = 86_400;

export function onEjabberd(program: string, people: number): Side {
  const secret = randomBytes(32);
  const tokenOf = (account: string): string => signedToken(account, secret);
  const company = planCompany(people).map((one) => ({ ...one, token: tokenOf(accountOf(one)) }));
  const memberCounts = new Map<number, number>();
  for (const roomId of company.flatMap(({ roomIds }) => roomIds)) {
    memberCounts.set(roomId, (memberCounts.get(roomId) ?? 0) + 1);
  }
  const start: Side["start"] = async (servers) => {
    const certificate = certify(servers, program);
    const port = await freePort();
    fillArchive(archiveOf(servers), company);
    runEjabberd(servers, settings(servers, { port, people, certificate, secret }), NO_SPINNING);
    await servers.listening([port]);
    const sockets = socketsTrusting(certificate.ca);
    const dial = () => sockets.open(`wss://127.0.0.1:${port}/ws`, "xmpp");

    const owner = new XmppStream(dial(), { onFrame() {}, onMessage() {}, onError() {} });
    await owner.signIn("owner@localhost", tokenOf("owner@localhost"));
    await inParallel([...memberCounts.keys()], ROOMS_AT_ONCE, async (roomId) => {
      await owner.ask("presence", `to='${roomOf(roomId)}/owner'`);
      await owner.ask("presence", `to='${roomOf(roomId)}/owner' type='unavailable'`);
    });
    owner.close();
    return { company, arrive: (arrival) => XmppPerson.arrive(dial(), arrival, memberCounts) };
  };
  return { name: `ejabberd ${versionOf("ejabberd")}`, start };
}

interface Site {
  readonly port: number;
  readonly people: number;
  readonly certificate: Certificate;
  readonly secret: Buffer;
}

function settings(servers: Servers, { port, people, certificate, secret }: Site): string[] {
  const key = JSON.stringify({ kty: "oct", k: secret.toString("base64url") });
  return [
    "listen:",
    `  - {module: ejabberd_http, ip: 127.0.0.1, port: ${port}, backlog: 1024, tls: true,`,
    "     request_handlers: {/ws: ejabberd_http_ws}}",
    `certfiles: [${certificate.certFile}, ${certificate.keyFile}]`,
    `ca_file: ${certificate.caFile}`,
    // Parley's people come with a token too, so no side hashes passwords.
    "auth_method: jwt",
    `jwt_key: ${servers.file("jwt.json", [key])}`,
    "modules:",
    "  mod_client_state: {}",
    "  mod_private: {}",
    "  mod_mam: {db_type: sql}",
    "  mod_muc:",
    "    history_size: 0",
    `    max_users: ${people}`,
    // Otherwise each arrival is told to every occupant, and every occupant to each arrival.
    "    max_users_presence: 0",
    `    default_room_options: {mam: true, persistent: true, max_users: ${people}}`,
  ];
}

/** As on Parley, each has said something in each room. Sending it all would take minutes a round. */
function fillArchive(path: string, company: readonly Employee[]): void {
  using db = new DatabaseSync(path);
  // The file keeps this mode, in which a message takes one sync instead of several.
  db.exec("PRAGMA journal_mode = WAL");
  db.exec("BEGIN");
  db.exec(readFileSync(SCHEMA, "utf8"));
  const insert = db.prepare(
    `INSERT INTO archive (username, timestamp, peer, bare_peer, xml, txt, kind, nick)
     VALUES (?, ?, ?, ?, ?, ?, 'groupchat', ?)`,
  );
  let atUs = Date.now() * 1_000;
  for (const employee of company) {
    const account = accountOf(employee);
    for (const room of employee.roomIds.map(roomOf)) {
      const text = textOfWords(FIRST_WORDS);
      const head = `xmlns='jabber:client' type='groupchat' from='${account}/tab' to='${room}'`;
      const xml = `<message ${head}><body>${text}</body></message>`;
      atUs += 1;
      insert.run(room, atUs, `${account}/tab`, account, xml, text, nickOf(employee));
    }
  }
  db.exec("COMMIT");
}

/** A JSON Web Token. */
function signedToken(jid: string, secret: Buffer): string {
  const exp = Math.floor(Date.now() / 1_000) + TOKEN_LIFE_S;
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString("base64url");
  const claims = `${encode({ alg: "HS256", typ: "JWT" })}.${encode({ jid, exp })}`;
  return `${claims}.${createHmac("sha256", secret).update(claims).digest("base64url")}`;
}
