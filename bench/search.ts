// `npm run bench:search`: the time for a page of 20 hits among a million messages. The file is
// filled and read as a node does it. Thread hops and the network are not included.
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { parseArgs } from "node:util";
import { stampCommand } from "@parley/chat";
import { ChatReader } from "@parley/chat/reader";
import { Command, messageOf, SearchRequest, SearchResponse } from "@parley/protocol";
import { joinRoomCommand } from "../packages/chat/test/commands.ts";
import { World } from "../packages/chat/test/world.ts";
import { percentile, table } from "./stats.ts";
import { random, textOfWords, words } from "./texts.ts";

const { values } = parseArgs({
  options: {
    messages: { type: "string", default: "1000000" },
    samples: { type: "string", default: "40" },
  },
});
const messages = Number(values.messages);
const samples = Number(values.samples);
const [BATCH, ROOMS, ACCOUNTS] = [500, 64, 50];
const BOUND_MS = 300;

const text = (): string => textOfWords(2 + Math.floor(random() * 19));

const folder = mkdtempSync(join(tmpdir(), "parley-search-"));
try {
  const path = join(folder, "chat");
  const world = new World(path);
  world.db.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA secure_delete = ON;
    PRAGMA cache_size = -32768; PRAGMA wal_autocheckpoint = 4000`);
  const accounts = Array.from({ length: ACCOUNTS }, (_, at) => world.register(`writer-${at}`));
  const [owner] = accounts;
  if (owner === undefined) throw new Error("no accounts");
  const rooms = Array.from({ length: ROOMS }, (_, at) => world.room(owner, `room-${at}`));
  for (const account of accounts.slice(1)) {
    for (const roomId of rooms) {
      world.ok(joinRoomCommand({ roomId, requestId: world.id() }, account));
    }
  }
  let applyMs = 0;
  let indexMs = 0;
  let longestSliceMs = 0;
  for (let sent = 0; sent < messages; ) {
    const first = world.revision + 1;
    const batch = Array.from({ length: Math.min(BATCH, messages - sent) }, (_, at) => {
      const actor = accounts[Math.floor(random() * ACCOUNTS)] ?? owner;
      const command = world.sendOf(actor, rooms[Math.floor(random() * ROOMS)] ?? 0, text());
      const bytes = stampCommand(Command.encode(command).finish(), world.nowMs + sent + at);
      return { index: first + at, term: 1, command: bytes };
    });
    const before = performance.now();
    world.machine.apply(batch);
    world.machine.commit();
    applyMs += performance.now() - before;
    sent += batch.length;
    while (sent < messages ? world.machine.indexingOverdue : world.machine.indexingDue) {
      const began = performance.now();
      world.machine.index();
      const tookMs = performance.now() - began;
      indexMs += tookMs;
      longestSliceMs = Math.max(longestSliceMs, tookMs);
    }
  }
  world.db.exec("PRAGMA wal_checkpoint(TRUNCATE)");
  const perMessage = (ms: number) => `${((ms * 1_000) / messages).toFixed(1)} µs`;
  console.log(
    `${messages} messages, ${(statSync(path).size / 2 ** 20).toFixed(0)} MiB; each ${perMessage(applyMs)} to apply in batches of ${BATCH} and ` +
      `${perMessage(indexMs)} to index in slices, the longest ${longestSliceMs.toFixed(0)} ms`,
  );

  const reader = new ChatReader(new DatabaseSync(path, { readOnly: true }));
  const actor = accounts[1] ?? owner;
  const search = (query: string, pageToken = "") => {
    const fields = messageOf(SearchRequest, { query, pageToken });
    const request = SearchRequest.encode(fields).finish();
    const answer = reader.read({ kind: "operation", operation: "search", request, ...actor });
    if (answer.kind !== "response") throw new Error(JSON.stringify(answer));
    return SearchResponse.decode(answer.response);
  };
  const common = words[0] ?? "";
  const other = words[3] ?? "";
  const rare = (at: number) => words[words.length - 1 - at * 17] ?? "";
  const cases: readonly (readonly [string, (at: number) => string])[] = [
    ["a rare word", rare],
    ["a common word", () => common],
    ["two common words", () => `${common} ${other}`],
    ["a common and a rare word", (at) => `${common} ${rare(at)}`],
    ["from: alone", (at) => `from:@writer-${at % ACCOUNTS}`],
    ["a common word from:", (at) => `${common} from:@writer-${at % ACCOUNTS}`],
    ["a rare word in:", (at) => `${rare(at)} in:#room-${at % ROOMS}`],
    ["a beginning of three letters", (at) => `${words[200 + at]?.slice(0, 3)}*`],
    ["a beginning of two letters", (at) => `${words[20 + at]?.slice(0, 2)}*`],
    ["a phrase of common words", () => `"${common} ${other}"`],
    ["a phrase that nobody says", () => `"${`${common} `.repeat(12)}"`],
    ["nothing", () => "qqqq"],
  ];
  const rows = cases.map(([what, query]) => {
    const times: number[] = [];
    let hits = 0;
    for (let at = 0; at < samples; at += 1) {
      const before = performance.now();
      hits += search(query(at)).hits.length;
      times.push(performance.now() - before);
    }
    times.sort((x, y) => x - y);
    const [middle, worst] = [percentile(times, 0.5), percentile(times, 0.99)];
    const hitsEach = (hits / samples).toFixed(1);
    return [what, middle.toFixed(1), worst.toFixed(1), String(BOUND_MS), hitsEach];
  });
  console.log(table(["search", "p50 ms", "p99 ms", "bound ms", "hits"], rows));
} finally {
  rmSync(folder, { recursive: true });
}
