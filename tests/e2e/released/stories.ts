// Has a release play a random story of each theme, for packages/chat/test/older-states.test.ts.
import { readFileSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { gzipSync } from "node:zlib";
import type { Story } from "../../access/play.ts";
import type { Release } from "../../harness/program-before.ts";
import { modulesOf } from "./sources.ts";

const FILE = new URL("../../../packages/chat/test/older-states.json", import.meta.url);
const STORIES_TRIED = 3;

/** Stores their logs, and the hashes that the release computes, unless the file has them. */
export async function recordStories(release: Release): Promise<void> {
  const { stateVersion } = release;
  const recorded = JSON.parse(readFileSync(FILE, "utf8"));
  const key = `${stateVersion} with people`;
  if (key in recorded) return;
  const load = (path: string) => import(modulesOf(release).resolve(path));
  const { sample } = await load("fast-check");
  const { play, storiesAbout } = await load("./tests/access/play.ts");
  const { THEMES } = await load("./tests/access/steps/index.ts");
  const { ChatMachine } = await load("@parley/chat/machine");
  const logs: string[][] = [];
  const hashes: string[] = [];
  for (const theme of Object.keys(THEMES)) {
    const stories = await sample(storiesAbout(theme), { seed: 1, numRuns: STORIES_TRIED });
    const [longest] = stories.sort((x: Story, y: Story) => y.steps.length - x.steps.length);
    const { company } = await play(longest, stateVersion);
    // The leader's empty entries must stay, since ids are log indices.
    const commands: Uint8Array[] = [...company.world.log.commandsByIndex.values()];
    const machine = ChatMachine.open(new DatabaseSync(":memory:"));
    machine.apply(commands.map((command, at) => ({ index: at + 1, term: 1, command })));
    hashes.push(machine.stateHash(0).hash);
    logs.push(commands.map((command) => Buffer.from(command).toString("hex")));
  }
  const log = gzipSync(JSON.stringify(logs), { level: 9 }).toString("base64");
  recorded[key] = { hash: hashes.join(" "), log };
  writeFileSync(FILE, `${JSON.stringify(recorded, undefined, 2)}\n`);
}
