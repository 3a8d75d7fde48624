/** The rows of the raft file as values: all that a node keeps of its log besides the entries. */
import type { LogAge, LogPosition, NodeIdentity } from "@parley/cluster/ports";
import type { Entry, HardState } from "@parley/raft";
import { ByteReader, ByteWriter } from "./bytes.ts";
import { decodeHardState, encodeHardState, packEntry, unpackEntries } from "./entry-codec.ts";
import {
  IDENTITY_BOOTSTRAPPED,
  IDENTITY_FRESH,
  IDENTITY_NONE,
  type IdentityStage,
} from "./high-water.ts";
import type { RaftFile, StateName } from "./raft-file.ts";

export interface RaftState {
  readonly identity: NodeIdentity | undefined;
  readonly hardState: HardState;
  /** The entry before the first one kept; 0 and 0 for a log that never was compacted. */
  readonly compacted: LogPosition;
  readonly dataFloor: number;
  readonly age: LogAge;
  readonly chatGeneration: number;
  /** Everything up to here is in the chat file for good. */
  readonly durableApplied: number;
  /** See `witness-codec.ts`; undefined on a data node. */
  readonly witness: Uint8Array | undefined;
  /** Segments only: the place from which on groups count. */
  readonly logBegin: number;
  /** Segments only: what stays of a group that the log's beginning cuts in two. */
  readonly logRest: readonly Entry[];
  /** Segments only: a place that the log reached, and the last index that it had there. */
  readonly logEnd: LogEnd;
}

export interface LogEnd {
  readonly place: number;
  readonly index: number;
}

const NO_HARD_STATE: HardState = { term: 0, vote: 0, commit: 0 };

interface Codec<Value> {
  readonly row: StateName;
  readonly missing: Value;
  encode(value: Value): Uint8Array;
  decode(bytes: Uint8Array): Value;
}

const pairOf = (first: number, second: number): Uint8Array =>
  new ByteWriter(16).u53(first).u53(second).finish();

function counter(row: StateName, missing: number): Codec<number> {
  return {
    row,
    missing,
    encode: (value) => new ByteWriter(8).u53(value).finish(),
    decode: (bytes) => new ByteReader(bytes).u53(),
  };
}

const CODECS: { readonly [Name in keyof RaftState]: Codec<RaftState[Name]> } = {
  identity: {
    row: "identity",
    missing: undefined,
    encode: (identity) => {
      if (identity === undefined) throw new TypeError("an identity is never taken back");
      const { serverUuid, bootstrap } = identity;
      const writer = new ByteWriter().text(serverUuid).u8(bootstrap === undefined ? 0 : 1);
      return (bootstrap === undefined ? writer : writer.bytes(bootstrap)).finish();
    },
    decode: (bytes) => {
      const reader = new ByteReader(bytes);
      const serverUuid = reader.text();
      return { serverUuid, bootstrap: reader.u8() === 0 ? undefined : reader.bytes().slice() };
    },
  },
  hardState: {
    row: "hard-state",
    missing: NO_HARD_STATE,
    encode: encodeHardState,
    decode: decodeHardState,
  },
  compacted: {
    row: "compacted",
    missing: { index: 0, term: 0 },
    encode: ({ index, term }) => pairOf(index, term),
    decode: (bytes) => {
      const reader = new ByteReader(bytes);
      return { index: reader.u53(), term: reader.u53() };
    },
  },
  dataFloor: counter("data-floor", 0),
  age: {
    row: "age",
    missing: { index: 0, ageMs: 0 },
    encode: ({ index, ageMs }) => pairOf(index, ageMs),
    decode: (bytes) => {
      const reader = new ByteReader(bytes);
      return { index: reader.u53(), ageMs: reader.u53() };
    },
  },
  chatGeneration: counter("chat-generation", 1),
  durableApplied: counter("durable-applied", 0),
  witness: {
    row: "witness",
    missing: undefined,
    encode: (state) => state ?? new Uint8Array(0),
    decode: (bytes) => bytes.slice(),
  },
  logBegin: counter("log-begin", 0),
  logRest: {
    row: "log-rest",
    missing: [],
    encode: (entries) => {
      const writer = new ByteWriter();
      for (const entry of entries) packEntry(writer, entry);
      return writer.finish();
    },
    decode: (bytes) => unpackEntries(bytes.slice()),
  },
  logEnd: {
    row: "log-end",
    missing: { place: 0, index: 0 },
    encode: ({ place, index }) => pairOf(place, index),
    decode: (bytes) => {
      const reader = new ByteReader(bytes);
      return { place: reader.u53(), index: reader.u53() };
    },
  },
};

/** A file that was never written to has an empty state. Throws a StorageError `corrupt` for a row whose checksum does not fit. */
export function readRaftState(file: RaftFile): RaftState {
  const { hasSchema } = file;
  const read = <Value>({ row, missing, decode }: Codec<Value>): Value => {
    const bytes = hasSchema ? file.state(row) : undefined;
    return bytes === undefined ? missing : decode(bytes);
  };
  return {
    identity: read(CODECS.identity),
    hardState: read(CODECS.hardState),
    compacted: read(CODECS.compacted),
    dataFloor: read(CODECS.dataFloor),
    age: read(CODECS.age),
    chatGeneration: read(CODECS.chatGeneration),
    durableApplied: read(CODECS.durableApplied),
    witness: read(CODECS.witness),
    logBegin: read(CODECS.logBegin),
    logRest: read(CODECS.logRest),
    logEnd: read(CODECS.logEnd),
  };
}

/** Inside a transaction: writes what is given, and leaves the rest as it is. */
export function writeRaftState(file: RaftFile, changes: Partial<RaftState>): void {
  for (const name of Object.keys(changes) as (keyof RaftState)[]) write(file, name, changes);
}

function write<Name extends keyof RaftState>(
  file: RaftFile,
  name: Name,
  changes: Partial<RaftState>,
): void {
  const value = changes[name];
  const { row, encode }: Codec<RaftState[Name]> = CODECS[name];
  if (value !== undefined) file.setState(row, encode(value as RaftState[Name]));
}

export function identityStage(identity: NodeIdentity | undefined): IdentityStage {
  if (identity === undefined) return IDENTITY_NONE;
  return identity.bootstrap === undefined ? IDENTITY_FRESH : IDENTITY_BOOTSTRAPPED;
}
