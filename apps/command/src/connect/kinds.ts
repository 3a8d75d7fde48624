// The kinds of commands that talk to a cluster, and the inputs they share.
import type { Room } from "@parley/protocol";
import { givenPath } from "@parley/server/config/paths";
import { addressList, messageNumber, wholeNumber, wholeUnits } from "../framework/arguments.ts";
import {
  type Action,
  AS_JSON,
  argument,
  commandKind,
  flag,
  found,
  option,
} from "../framework/entry.ts";
import { readSecrets } from "../framework/prompt.ts";
import { clusterJson, type Print, printer } from "../text/json.ts";
import { type Connected, extendSignIn, onRefusal, withAccount, withGuest } from "./connection.ts";
import { localCluster } from "./local-cluster.ts";
import { ownRoom, roomTitle } from "./rooms.ts";

const SERVER_OPTIONS = {
  server: option(
    "--server <host:port,…>",
    "any nodes of the cluster (default: PARLEY_SERVER, the dev cluster, where you last signed in, or ./config.yaml)",
    addressList,
  ),
  local: found(() => localCluster()),
  json: AS_JSON,
  ca: option(
    "--ca <file>",
    "the cluster's CA certificate (default: PARLEY_CA, or certs/ca.crt in the dev cluster or here)",
    givenPath,
  ),
  cert: option(
    "--cert <file>",
    "your certificate (default: PARLEY_CERT, or client.crt next to ca.crt)",
    givenPath,
  ),
  key: option(
    "--key <file>",
    "your private key (default: PARLEY_KEY, or client.key next to ca.crt)",
    givenPath,
  ),
  insecure: flag("--insecure", "don't use TLS, even if certificates are found"),
  timeout: option("--timeout <seconds>", "how long to wait", wholeUnits("seconds", 1, 3_600)).or(
    10,
  ),
};

export const SAFER = "- reads it from standard input, hidden from other users";

export const ACCOUNT_OPTIONS = {
  ...SERVER_OPTIONS,
  username: option(
    "--username <name>",
    "sign in for this command only (default: your `parley login` session)",
    withoutAt,
  ),
  password: option("--password <password>", `password (or set PARLEY_PASSWORD); ${SAFER}`),
};

export const ROOM = argument("<room>", "room name or id, @username, or @ann,bob for a group");
export const ACCOUNT = argument("<account>", "username", withoutAt);
export const MESSAGE = argument("<message>", "message number", messageNumber);

/** People write `@ann` as readily as `ann`. */
function withoutAt(username: string): string {
  return username.replace(/^@(?=.)/, "");
}

export function limitOption(max: number, fallback: number) {
  return option("--limit <n>", "maximum number of results", wholeNumber(1, max)).or(fallback);
}

export const asOperator = commandKind(SERVER_OPTIONS, (flags, run: Action<Print>) => {
  const attempt = () => run(printer(flags.json, clusterJson));
  const asOwner = async (refusal: Error) => {
    if (!(await extendSignIn(flags))) throw refusal;
    await attempt();
  };
  return attempt().catch(onRefusal("UNAUTHENTICATED", asOwner));
});
/** For commands that decide for themselves how to connect. */
export const unconnected = commandKind(ACCOUNT_OPTIONS, (_, run) => run(undefined), readSecrets);
export const asGuest = commandKind(ACCOUNT_OPTIONS, withGuest<void>, readSecrets);
export const signedIn = commandKind(ACCOUNT_OPTIONS, withAccount, readSecrets);

/** The first argument names a room that the account is in. */
export const inRoom = commandKind(
  { ...ACCOUNT_OPTIONS, reference: ROOM },
  (flags, run: Action<Connected & { room: Room; roomId: number; title: string }>) =>
    withAccount(flags, async (connected) => {
      const room = await ownRoom(connected, flags.reference);
      await run({ ...connected, room, roomId: room.id, title: roomTitle(room) });
    }),
  readSecrets,
);
