// One node of the floor: the hops, the sync and the row that Parley's design needs for a send, and
// nothing else. It has no Raft, checks, protobuf, hashes, search or recovery. The first node leads.
//   node bench/floor/node.ts <its place> <its port for clients> <the leader's port for peers>
import { constants, openSync, write, writeSync } from "node:fs";
import { createServer as createHttp2Server, type ServerHttp2Stream } from "node:http2";
import { connect, createServer, type Socket } from "node:net";
import { Worker } from "node:worker_threads";
import { FrameReader, framed, joinBytes } from "@parley/protocol";

/** The log is overwritten in a circle. */
const LOG_BYTES = 4 * 1024 * 1024;
const SECTOR_BYTES = 512;
/** As in Parley, work that nobody here waits for piles up this long. */
const PILE_MS = 10;
const HEARTBEAT_MS = 50;
/** A peer's frame begins with one of these. Entries follow the first two, a count the others. */
const [FORWARD, APPEND, SYNCED, COMMITTED, HEARTBEAT] = [0, 1, 2, 3, 4];
const ANSWER = framed(new Uint8Array(1));

const [self = 0, clientPort = 0, peerPort = 0] = process.argv.slice(2).map(Number);
const isLeader = self === 0;
const log = openSync(`log-${self}`, constants.O_RDWR | constants.O_CREAT, 0o600);
for (let at = 0; at < LOG_BYTES; at += 4_096) writeSync(log, new Uint8Array(4_096));
const syncedLog = openSync(`log-${self}`, constants.O_RDWR | constants.O_DSYNC);
const rows = new Worker(new URL("./rows.ts", import.meta.url), { workerData: `chat-${self}` });

interface Peer {
  readonly socket: Socket;
  readonly out: Uint8Array[];
  synced: number;
  /** Its newest forwarded entry, and the newest commit that it has heard of. */
  awaited: number;
  told: number;
}

const peers: Peer[] = [];
/** Entries are frames whose first byte names the node with the client. */
const proposed: Uint8Array[] = [];
const unsynced: Uint8Array[] = [];
const unapplied: Uint8Array[] = [];
const waiting: ServerHttp2Stream[] = [];
const count = { appended: 0, synced: 0, committed: 0, applied: 0, awaited: 0 };
let logAt = 0;
let [isScheduled, isSyncing, isApplying] = [false, false, false];
let pile: "empty" | "growing" | "due" = "empty";

function schedule(): void {
  if (!isScheduled) setImmediate(pump);
  isScheduled = true;
}

function pump(): void {
  const isPileDue = pile === "due";
  isScheduled = false;
  if (isLeader) lead(isPileDue);
  else if (proposed.length > 0) tell(peers[0], FORWARD, joinBytes(proposed.splice(0)));
  for (const { socket, out } of peers) if (out.length > 0) socket.write(joinBytes(out.splice(0)));
  if (!isSyncing && unsynced.length > 0) sync();
  const isWanted = isPileDue || count.awaited > count.applied;
  if (!isApplying && isWanted && count.committed > count.applied) apply();
  if (isPileDue) pile = "empty";
  const hasNews = isLeader && peers.some(({ told }) => told < count.committed);
  if (pile === "empty" && (hasNews || count.committed > count.applied)) startPile();
}

function startPile(): void {
  pile = "growing";
  setTimeout(() => {
    pile = "due";
    pump();
  }, PILE_MS);
}

function beat(): void {
  if (isLeader) for (const peer of peers) tell(peer, HEARTBEAT, bytesOf(0));
  pump();
}

function lead(isPileDue: boolean): void {
  const entries = proposed.splice(0);
  for (const entry of entries) append(entry);
  const synced = [count.synced, ...peers.map((peer) => peer.synced)].sort((a, b) => b - a);
  count.committed = synced[1] ?? 0;
  for (const peer of peers) {
    if (entries.length > 0) tell(peer, APPEND, joinBytes(entries));
    const isWanted = isPileDue || entries.length > 0 || peer.awaited > peer.told;
    if (!isWanted || peer.told === count.committed) continue;
    peer.told = count.committed;
    tell(peer, COMMITTED, bytesOf(peer.told));
  }
}

function append(entry: Uint8Array): void {
  count.appended += 1;
  if (originOf(entry) === self) count.awaited = count.appended;
  unsynced.push(entry);
  unapplied.push(entry);
}

function sync(): void {
  const { appended } = count;
  const group = joinBytes(unsynced.splice(0));
  if (logAt + group.length > LOG_BYTES) logAt = 0;
  isSyncing = true;
  write(syncedLog, group, 0, group.length, logAt, (error) => {
    if (error !== null) throw error;
    isSyncing = false;
    count.synced = appended;
    if (!isLeader) tell(peers[0], SYNCED, bytesOf(appended));
    pump();
  });
  logAt += Math.ceil(group.length / SECTOR_BYTES) * SECTOR_BYTES;
}

function apply(): void {
  const entries = unapplied.splice(0, count.committed - count.applied);
  count.applied = count.committed;
  isApplying = true;
  rows.postMessage(joinBytes(entries).slice());
  rows.once("message", () => {
    isApplying = false;
    const own = entries.filter((entry) => originOf(entry) === self);
    for (const [stream, sends] of Map.groupBy(waiting.splice(0, own.length), (one) => one)) {
      if (!stream.destroyed) stream.write(joinBytes(sends.map(() => ANSWER)));
    }
    pump();
  });
}

function originOf(entry: Uint8Array): number | undefined {
  return entry[5];
}

function bytesOf(number: number): Uint8Array {
  return Uint8Array.of(number >>> 24, number >>> 16, number >>> 8, number);
}

function tell(peer: Peer | undefined, kind: number, content: Uint8Array): void {
  peer?.out.push(framed(joinBytes([Uint8Array.of(kind), content])));
}

function link(socket: Socket): void {
  const peer: Peer = { socket, out: [], synced: 0, awaited: 0, told: 0 };
  const entries = new FrameReader(LOG_BYTES, (entry) => {
    if (isLeader) peer.awaited = count.appended + proposed.push(framed(entry));
    else append(framed(entry));
  });
  const frames = new FrameReader(LOG_BYTES, (frame) => {
    const [kind] = frame;
    const number = new DataView(frame.buffer, frame.byteOffset + 1);
    if (kind === SYNCED) peer.synced = number.getUint32(0);
    else if (kind === COMMITTED) count.committed = number.getUint32(0);
    else if (kind === HEARTBEAT) tell(peer, SYNCED, bytesOf(count.synced));
    else entries.read(frame.subarray(1));
    schedule();
  });
  socket.on("data", (chunk: Buffer) => frames.read(chunk));
  if (peers.push(peer) === (isLeader ? 2 : 1)) serve();
}

function serve(): void {
  const server = createHttp2Server({ settings: { initialWindowSize: LOG_BYTES } });
  server.on("session", (session) => session.setLocalWindowSize(LOG_BYTES));
  server.on("stream", (stream: ServerHttp2Stream) => {
    const texts = new FrameReader(LOG_BYTES, (text) => {
      waiting.push(stream);
      proposed.push(framed(joinBytes([Uint8Array.of(self), text])));
      schedule();
    });
    const frames = new FrameReader(LOG_BYTES, (frame) => texts.read(frame));
    stream.on("data", (chunk: Buffer) => frames.read(chunk)).on("error", () => {});
    stream.respond();
  });
  server.listen(clientPort, "127.0.0.1");
}

setInterval(beat, HEARTBEAT_MS);
const leader = { host: "127.0.0.1", port: peerPort, noDelay: true };
if (isLeader) createServer(leader, link).listen(leader, () => console.log("listening"));
else link(connect(leader));
