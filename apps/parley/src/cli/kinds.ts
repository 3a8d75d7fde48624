// The kinds of commands that talk to a cluster, and the inputs they share.
import type { Room } from "@parley/protocol";
import { givenPath } from "../config/paths.ts";
import { addressList, messageNumber, wholeNumber } from "./arguments.ts";
import { type Connected, withAccount, withGuest } from "./connection.ts";
import { type Action, AS_JSON, argument, commandKind, flag, option } from "./entry.ts";
import { clusterJson, type Print, printer } from "./json.ts";
import { readSecrets } from "./prompt.ts";
import { ownRoom, roomTitle } from "./rooms.ts";

const SERVER_OPTIONS = {
  server: option(
    "--server <host:port,…>",
    "nodes of the cluster; any of them will do (default: PARLEY_SERVER, the dev cluster's, or where you signed in last)",
    addressList,
  ),
  json: AS_JSON,
  ca: option(
    "--ca <file>",
    "the cluster's authority, ca.crt (default: PARLEY_CA, or certs/ca.crt of the dev cluster or here)",
    givenPath,
  ),
  cert: option(
    "--cert <file>",
    "your certificate (default: PARLEY_CERT, or client.crt beside ca.crt)",
    givenPath,
  ),
  key: option(
    "--key <file>",
    "its key (default: PARLEY_KEY, or client.key beside ca.crt)",
    givenPath,
  ),
  insecure: flag("--insecure", "talk in plain text, whatever certificates are found"),
  timeout: option("--timeout <seconds>", "how long to try", wholeNumber(1, 3_600)).or(10),
};

export const SAFER = "- reads it from standard input, where no other user sees it";

const ACCOUNT_OPTIONS = {
  ...SERVER_OPTIONS,
  username: option(
    "--username <name>",
    "sign in for this command alone (default: as `parley login` did)",
  ),
  password: option("--password <password>", `its password; ${SAFER}, or in PARLEY_PASSWORD`),
};

export const ROOM = argument("<room>", "its name or number, or @account");
export const ACCOUNT = argument("<account>", "whose");
export const MESSAGE = argument("<message>", "its number", messageNumber);

export function limitOption(max: number, fallback: number) {
  return option("--limit <n>", "how many", wholeNumber(1, max)).or(fallback);
}

export const asOperator = commandKind(SERVER_OPTIONS, ({ json }, run: Action<Print>) =>
  run(printer(json, clusterJson)),
);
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
