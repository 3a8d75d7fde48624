// Has a release play its random stories of a company, for packages/chat/test/older-states.test.ts.
import { readFileSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { gzipSync } from "node:zlib";
import type { Release } from "../../harness/program-before.ts";
import { modulesOf } from "./sources.ts";

const FILE = new URL("../../../packages/chat/test/older-states.json", import.meta.url);
const STORIES = 12;

/** Stores their logs, and the hashes that the release computes, unless the file has them. */
export async function recordStories(release: Release): Promise<void> {
  const { stateVersion } = release;
  const recorded = JSON.parse(readFileSync(FILE, "utf8"));
  const key = `${stateVersion} with people`;
  if (key in recorded) return;
  const load = (path: string) => import(modulesOf(release).resolve(path));
  const { sample } = await load("fast-check");
  const { found, play, stories } = await load("./packages/chat/test/access/play.ts");
  const { ChatMachine } = await load("@parley/chat/machine");
  const logs: string[][] = [];
  const hashes: string[] = [];
  for (const story of sample(stories, { seed: 1, numRuns: STORIES })) {
    const company = await found({ ...story, stateVersion });
    await play(company, story.steps);
    // The leader's empty entry comes first. Ids are log indices, so it must stay.
    const commands: Uint8Array[] = [new Uint8Array(), ...company.world.log.commands];
    const machine = ChatMachine.open(new DatabaseSync(":memory:"));
    machine.apply(commands.map((command, at) => ({ index: at + 1, term: 1, command })));
    hashes.push(machine.stateHash(0).hash);
    logs.push(commands.map((command) => Buffer.from(command).toString("hex")));
  }
  const log = gzipSync(JSON.stringify(logs), { level: 9 }).toString("base64");
  recorded[key] = { hash: hashes.join(" "), log };
  writeFileSync(FILE, `${JSON.stringify(recorded, undefined, 2)}\n`);
}
