// In a rolling upgrade, this program must apply a log exactly as older ones do. Each state version
// has a log and a hash, recorded by the last program of that version.

import { readFileSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { gunzipSync, gzipSync } from "node:zlib";
import { Command } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { raiseStateVersionCommand, versionNeeded } from "../src/machine/commands.ts";
import { ChatMachine } from "../src/machine/machine.ts";
import { STATE_VERSION, STATE_VERSION_0_1_0 } from "../src/state-version.ts";
import { arbitraryLog, asEntries } from "./arbitrary-log.ts";

/** By state version: the commands, and the hash of the state that they lead to. */
type Recorded = Record<string, { readonly hash: string; readonly log: string }>;

const FILE = new URL("older-states.json", import.meta.url);
const RECORD = "PARLEY_RECORD=1 npx vitest run packages/chat/test/older-states.test.ts";
const LOGS = 3;
const LOGS_TRIED = 60;
/** Absurdly long texts are refused alike in all versions, and would fill the file. */
const BYTES_MAX = 1_000;

const recorded = JSON.parse(readFileSync(FILE, "utf8")) as Recorded;
/** No state stays between the first version and that of 0.1.0, so those have no recorded log. */
const versions = Array.from({ length: STATE_VERSION }, (_, i) => i + 1).filter(
  (version) => version === 1 || version >= STATE_VERSION_0_1_0,
);

function applied(commands: readonly Uint8Array[]) {
  const machine = ChatMachine.open(new DatabaseSync(":memory:"));
  const { entries } = machine.apply(asEntries(commands));
  const accepted = entries.filter(({ outcome }) => outcome.kind === "ok").length;
  return { accepted, hash: machine.stateHash(0)?.hash };
}

function hashAfter(logs: readonly Uint8Array[][]): string {
  return logs.map((commands) => applied(commands).hash).join(" ");
}

/** The busiest of many random logs that this state version allows. */
async function logsOf(stateVersion: number): Promise<Uint8Array[][]> {
  const raise = Command.encode(raiseStateVersionCommand(stateVersion)).finish();
  const isRaise = (bytes: Uint8Array) => {
    try {
      return Command.decode(bytes).op?.$case === "raiseStateVersion";
    } catch {
      return false;
    }
  };
  return (await fc.sample(arbitraryLog, { numRuns: LOGS_TRIED, seed: stateVersion }))
    .map((commands) => {
      const log = commands
        .map((bytes) => (isRaise(bytes) ? raise : bytes))
        .filter((bytes) => bytes.length <= BYTES_MAX && versionNeeded(bytes) <= stateVersion);
      return { log, ...applied(log) };
    })
    .sort((one, other) => other.accepted - one.accepted)
    .slice(0, LOGS)
    .map(({ log }) => log);
}

function packed(logs: readonly Uint8Array[][]): string {
  const hex = logs.map((commands) => commands.map((bytes) => Buffer.from(bytes).toString("hex")));
  return gzipSync(JSON.stringify(hex), { level: 9 }).toString("base64");
}

function unpacked(log: string): Uint8Array[][] {
  const hex = JSON.parse(gunzipSync(Buffer.from(log, "base64")).toString()) as string[][];
  return hex.map((commands) => commands.map((one) => new Uint8Array(Buffer.from(one, "hex"))));
}

if (process.env.PARLEY_RECORD === "1") {
  for (const version of versions) {
    if (recorded[version] !== undefined) continue;
    const logs = await logsOf(version);
    recorded[version] = { hash: hashAfter(logs), log: packed(logs) };
  }
  writeFileSync(FILE, `${JSON.stringify(recorded, undefined, 2)}\n`);
}

test.each(versions)(
  "P3: the state after a log of state version %i is that of older programs",
  (version) => {
    const known = recorded[version];
    const missing = `State version ${version} has no log in older-states.json yet. Once its commands are done: ${RECORD}`;
    if (known === undefined) throw new Error(missing);
    const differs = `Servers with this program and with an older one would have different states in a cluster of state version ${version}.
Let what you changed begin with a new state version (packages/chat/src/state-version.ts; "Rolling upgrades" in packages/chat/DESIGN.md).
Only if no release has version ${version}: take its entry out of older-states.json, then ${RECORD}`;
    expect(hashAfter(unpacked(known.log)), differs).toBe(known.hash);
  },
);

// Random commands seldom get far with accounts. These are stories of `access/`, and each release
// itself has computed their hashes.
test.each([
  ["0.3.0", "22 with people"],
  ["0.4.0", "23 with people"],
  ["0.5.0", "24 with people"],
])("P3: sign-ins, links, SSO, SCIM and imports lead to the states of %s", (_, key) => {
  const { log = "", hash } = recorded[key] ?? {};
  expect(hashAfter(unpacked(log))).toBe(hash);
});

test.each(["22 with people", "23 with people", "24 with people"])(
  "P3: a node that restarts every few entries has the same answers and state: %s",
  (key) => {
    for (const commands of unpacked(recorded[key]?.log ?? "")) {
      const steady = ChatMachine.open(new DatabaseSync(":memory:"));
      const db = new DatabaseSync(":memory:");
      let restarting = ChatMachine.open(db);
      for (const entry of asEntries(commands)) {
        const one = steady.apply([entry]).entries[0];
        const other = restarting.apply([entry]).entries[0];
        expect(other?.outcome).toEqual(one?.outcome);
        if (entry.index % 10 !== 0) continue;
        restarting.commit();
        restarting = ChatMachine.open(db);
      }
      expect(restarting.recomputeHash()).toBe(steady.stateHash(0)?.hash);
      expect(restarting.stateHash(0)).toEqual(steady.stateHash(0));
    }
  },
);
