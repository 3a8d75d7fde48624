/**
 * The membership as stored in the chat file, where it is opaque. The same membership gives the same
 * bytes on every node.
 */
import type { Membership } from "@parley/cluster/ports";
import type { ConfState } from "@parley/raft";
import { ByteReader, ByteWriter } from "./bytes.ts";

type Server = Membership["servers"][number];

const VERSION = 2;
/** For a cluster that never changed: its bootstrap record has the servers. */
const VERSION_WITHOUT_SERVERS = 1;

export function encodeConfState(state: Membership): Uint8Array<ArrayBuffer> {
  const writer = writeConfState(VERSION, state);
  writer.u53(state.nextRaftId).text(state.lastChangeId).u32(state.servers.length);
  for (const { nodeId, raftId, serverUuid, address, httpAddress, role } of state.servers) {
    writer.u53(nodeId).u53(raftId).text(serverUuid).text(address).text(httpAddress).u8(role);
  }
  return writer.checksum().finish();
}

/** The configuration alone, as the core knows it. */
export function encodeConfiguration(state: ConfState): Uint8Array<ArrayBuffer> {
  return writeConfState(VERSION_WITHOUT_SERVERS, state).checksum().finish();
}

function writeConfState(version: number, state: ConfState): ByteWriter {
  const writer = new ByteWriter(256).u8(version);
  for (const ids of [state.voters, state.votersOutgoing, state.learners, state.learnersNext]) {
    writer.u32(ids.length);
    for (const id of ids) writer.u53(id);
  }
  return writer.u8(state.autoLeave ? 1 : 0);
}

/** Reads both encodings. Throws a TypeError for anything else. */
export function decodeConfState(bytes: Uint8Array): Membership {
  const reader = ByteReader.checked(bytes);
  if (reader === undefined) throw new TypeError("the stored membership is damaged");
  const version = reader.u8();
  if (version !== VERSION && version !== VERSION_WITHOUT_SERVERS) {
    throw new TypeError(`unknown membership layout ${version}`);
  }
  const confState = {
    voters: readIds(reader),
    votersOutgoing: readIds(reader),
    learners: readIds(reader),
    learnersNext: readIds(reader),
    autoLeave: reader.u8() === 1,
  };
  if (version === VERSION_WITHOUT_SERVERS) {
    return { ...confState, servers: [], nextRaftId: 0, lastChangeId: "" };
  }
  const nextRaftId = reader.u53();
  const lastChangeId = reader.text();
  return { ...confState, servers: reader.list(readServer), nextRaftId, lastChangeId };
}

function readServer(reader: ByteReader): Server {
  return {
    nodeId: reader.u53(),
    raftId: reader.u53(),
    serverUuid: reader.text(),
    address: reader.text(),
    httpAddress: reader.text(),
    role: reader.u8() as Server["role"],
  };
}

function readIds(reader: ByteReader): number[] {
  return reader.list(() => reader.u53());
}
