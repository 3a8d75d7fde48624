// The crowd on one ejabberd node, which has two ways to be in a room. Occupants cost less at work,
// but join at each arrival, and each join scans all occupants of all rooms. Subscribers (MUC/Sub)
// are stored, as Parley's members are, but get every stanza in a costly wrapper. So both are shown.
import { createHmac, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { freePort } from "../../tests/harness/ports.ts";
import { archiveOf, runEjabberd } from "../peers/ejabberd.ts";
import { versionOf } from "../peers/packages.ts";
import type { Servers } from "../servers.ts";
import { textOfWords } from "../texts.ts";
import { type Certificate, certify } from "./certificate.ts";
import { type Employee, FIRST_WORDS, planCompany } from "./company.ts";
import type { Side } from "./person.ts";
import { socketsTrusting } from "./sockets.ts";
import {
  accountOf,
  type Membership,
  nickOf,
  ROOMS_HOST,
  roomOf,
  XmppPerson,
} from "./xmpp-person.ts";
import { stanzaOf } from "./xmpp-stream.ts";

const SCHEMA = "/usr/share/ejabberd/sql/lite.sql";
/** Idle schedulers would spin for a while, which would count as work. */
const NO_SPINNING = ["+sbwt", "none", "+sbwtdcpu", "none", "+sbwtdio", "none"];
/** Their arrival takes time by the square of their number, and minutes at this one. */
const OCCUPANTS_MAX = 2_000;
const MEMBERS_MAX = 1_000_000;
/** The database holds these as Erlang terms. */
const ROOM_ACCESS = `{allow_subscription,true},{max_users,${MEMBERS_MAX}}`;
const ROOM_OPTIONS = `[{persistent,true},{mam,true},${ROOM_ACCESS}]`;
const SUBSCRIBED_TO = '[<<"urn:xmpp:mucsub:nodes:messages">>]';
const TOKEN_LIFE_S = 86_400;

export function onEjabberd(program: string, people: number): Side[] {
  if (people <= OCCUPANTS_MAX) {
    return [sideOf(program, people, "occupants"), sideOf(program, people, "subscribers")];
  }
  console.error(`ejabberd's occupants are left out above ${OCCUPANTS_MAX} people.`);
  return [sideOf(program, people, "subscribers")];
}

function sideOf(program: string, people: number, membership: Membership): Side {
  const secret = randomBytes(32);
  const company = planCompany(people).map((employee) => ({
    ...employee,
    token: signedToken(accountOf(employee), secret),
  }));
  const memberCounts = new Map<number, number>();
  for (const roomId of company.flatMap(({ roomIds }) => roomIds)) {
    memberCounts.set(roomId, (memberCounts.get(roomId) ?? 0) + 1);
  }
  const start: Side["start"] = async (servers) => {
    const certificate = certify(servers, program);
    const port = await freePort();
    found(archiveOf(servers), company, membership);
    runEjabberd(servers, settings(servers, port, certificate, secret), NO_SPINNING);
    await servers.listening([port]);
    const sockets = socketsTrusting(certificate.ca);
    const dial = () => sockets.open(`wss://127.0.0.1:${port}/ws`, "xmpp");
    return {
      company,
      arrive: (arrival) => XmppPerson.arrive(dial(), arrival, { membership, memberCounts }),
    };
  };
  return { name: `ejabberd ${versionOf("ejabberd")}, ${membership}`, start };
}

function settings(
  servers: Servers,
  port: number,
  certificate: Certificate,
  secret: Buffer,
): string[] {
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
    // It would take a subscriber's messages for PEP notifications, and keep only the last.
    "  mod_client_state: {queue_pep: false}",
    "  mod_private: {}",
    "  mod_mam: {db_type: sql, cache_size: infinity}",
    // By default, each arrival is told to every occupant, and every occupant to each arrival.
    `  mod_muc: {db_type: sql, history_size: 0, max_users: ${MEMBERS_MAX}, max_users_presence: 0}`,
  ];
}

/** Rooms, members, and a message of each in each. Through XMPP, that would take minutes a round. */
function found(path: string, company: readonly Employee[], membership: Membership): void {
  using db = new DatabaseSync(path);
  // The file keeps this mode, in which a message takes one sync instead of several.
  db.exec("PRAGMA journal_mode = WAL");
  db.exec("BEGIN");
  db.exec(readFileSync(SCHEMA, "utf8"));
  const addRoom = db.prepare("INSERT OR IGNORE INTO muc_room (name, host, opts) VALUES (?, ?, ?)");
  const subscribe = db.prepare(
    "INSERT INTO muc_room_subscribers (room, host, jid, nick, nodes) VALUES (?, ?, ?, ?, ?)",
  );
  const archive = db.prepare(
    `INSERT INTO archive (username, timestamp, peer, bare_peer, xml, txt, kind, nick)
     VALUES (?, ?, ?, ?, ?, ?, 'groupchat', ?)`,
  );
  let atUs = Date.now() * 1_000;
  for (const employee of company) {
    const [account, nick] = [accountOf(employee), nickOf(employee)];
    for (const room of employee.roomIds.map(roomOf)) {
      const [name = ""] = room.split("@");
      addRoom.run(name, ROOMS_HOST, ROOM_OPTIONS);
      if (membership === "subscribers")
        subscribe.run(name, ROOMS_HOST, account, nick, SUBSCRIBED_TO);
      const text = textOfWords(FIRST_WORDS);
      const attributes = `type='groupchat' from='${account}/tab' to='${room}'`;
      const xml = stanzaOf("message", attributes, `<body>${text}</body>`);
      atUs += 1;
      archive.run(room, atUs, `${account}/tab`, account, xml, text, nick);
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
