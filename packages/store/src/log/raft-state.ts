/** What a node keeps of its log besides the entries, and how each row of it is encoded. */
import type { LogPosition, NodeIdentity } from "@parley/cluster/ports";
import type { Entry } from "@parley/raft";
import { ByteReader, ByteWriter } from "../bytes.ts";
import { packEntries, unpackEntries } from "./codec.ts";

export interface Row<Value> {
  readonly name: string;
  /** The value until the row is first written. */
  readonly initial: Value;
  encode(value: NonNullable<Value>): Uint8Array;
  decode(bytes: Uint8Array): Value;
}

function counter(name: string, initial = 0): Row<number> {
  return {
    name,
    initial,
    encode: (value) => new ByteWriter(8).u53(value).finish(),
    decode: (bytes) => new ByteReader(bytes).u53(),
  };
}

/** A record of integers, stored in the order of `keys`. */
function record<Key extends string>(name: string, ...keys: Key[]): Row<Record<Key, number>> {
  const decode = (bytes: Uint8Array) => {
    const reader = new ByteReader(bytes);
    return Object.fromEntries(keys.map((key) => [key, reader.u53()])) as Record<Key, number>;
  };
  const encode = (value: Record<Key, number>) =>
    keys.reduce((writer, key) => writer.u53(value[key]), new ByteWriter()).finish();
  return { name, initial: decode(new Uint8Array(8 * keys.length)), encode, decode };
}

const identity: Row<NodeIdentity | undefined> = {
  name: "identity",
  initial: undefined,
  encode: ({ serverUuid, bootstrap }) => {
    const writer = new ByteWriter().text(serverUuid);
    return (bootstrap === undefined ? writer.u8(0) : writer.u8(1).bytes(bootstrap)).finish();
  },
  decode: (bytes) => {
    const reader = new ByteReader(bytes);
    const serverUuid = reader.text();
    return { serverUuid, bootstrap: reader.u8() === 0 ? undefined : reader.bytes().slice() };
  },
};

const witness: Row<Uint8Array | undefined> = {
  name: "witness",
  initial: undefined,
  encode: (bytes) => bytes,
  decode: (bytes) => bytes,
};

const logRest: Row<readonly Entry[]> = {
  name: "log-rest",
  initial: [],
  encode: packEntries,
  decode: unpackEntries,
};

export const ROWS = {
  identity,
  hardState: record("hard-state", "term", "vote", "commit"),
  /** The entry before the first one kept. */
  compacted: record("compacted", "index", "term"),
  /** With witnesses: every data voter is known to have the log up to here. */
  dataFloor: counter("data-floor"),
  /** How long the entries up to an index have been in the log. */
  age: record("age", "index", "ageMs"),
  chatGeneration: counter("chat-generation", 1),
  /** The chat file has everything up to here for good. */
  durableApplied: counter("durable-applied"),
  /** What a witness keeps instead of a chat file. */
  witness,
  /** Segments only: the place of the first group that counts. */
  logBegin: counter("log-begin"),
  /** Segments only: what remains of a group that compaction cut in two. */
  logRest,
  /** Segments only: a place that the log has reached, and its last index there. */
  logEnd: record("log-end", "place", "index"),
};

export type RaftState = { [Key in keyof typeof ROWS]: (typeof ROWS)[Key]["initial"] };

export interface LogContents {
  readonly state: RaftState;
  readonly last: LogPosition;
}
