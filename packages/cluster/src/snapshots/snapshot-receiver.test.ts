// Which snapshot is received when a second one comes while the first is about to be whole.
import {
  CopyFrame,
  messageOf,
  type PeerHello,
  PeerHello as PeerHelloCodec,
} from "@parley/protocol";
import { afterEach, expect, test, vi } from "vitest";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type { IncomingLinkEvents } from "../ports.ts";
import type { SnapshotHead, SnapshotStore } from "../state-machine.ts";
import { encodeBeginFrame, encodeHelloFrame } from "./snapshot-codec.ts";
import { type SnapshotConsumer, SnapshotReceiver } from "./snapshot-receiver.ts";

const SENDER = 1;
const BYTES = new Uint8Array(64);
const HEAD: SnapshotHead = {
  snapshotId: "snapshot-1",
  index: 7,
  term: 2,
  confState: {
    voters: [1, 2],
    votersOutgoing: [],
    learners: [],
    learnersNext: [],
    autoLeave: false,
  },
  bytes: BYTES.length,
  sha256: new Uint8Array(32),
  stateHash: "hash",
};

let receiver: SnapshotReceiver;
afterEach(() => receiver.close());

/** A store and a taker that say what they are asked, and wait where they are told to. */
function world() {
  const asked: string[] = [];
  const [written, installed] = [Promise.withResolvers<void>(), Promise.withResolvers<boolean>()];
  const snapshots: Partial<SnapshotStore> = {
    receive: async ({ snapshotId }) => {
      asked.push(`receive ${snapshotId}`);
      return 0;
    },
    write: async () => {
      asked.push("write");
      await written.promise;
    },
    finish: async () => {
      asked.push("finish");
    },
    discard: async () => {},
  };
  const taker: SnapshotConsumer = {
    leads: () => true,
    refusal: async () => undefined,
    install: async () => {
      asked.push("install");
      return await installed.promise;
    },
  };
  const mesh = { raftId: 2, greet: (hello: PeerHello) => hello } as unknown as PeerMesh;
  const clock = {
    after: () => ({ cancel: () => {} }),
    monotonicMs: () => 0,
    wallMs: () => 0,
  };
  const logger = { debug() {}, info() {}, warn() {}, error() {} };
  receiver = new SnapshotReceiver(snapshots as SnapshotStore, mesh, { clock, logger });
  receiver.consumer = taker;
  return { asked, written, installed };
}

function dial(head: SnapshotHead): IncomingLinkEvents {
  const events = receiver.accept({ remote: "sender", send: () => true, close: () => {} });
  events.onFrame(encodeHelloFrame(messageOf(PeerHelloCodec, { nodeId: SENDER, raftId: SENDER })));
  events.onFrame(encodeBeginFrame({ head, message: undefined }));
  return events;
}

test("a snapshot that is whole is installed before another one takes its place", async () => {
  const { asked, written, installed } = world();
  const first = dial(HEAD);
  await vi.waitFor(() => expect(asked).toEqual(["receive snapshot-1"]));
  const chunk = { offset: 0, data: BYTES, crc32: 0 };
  first.onFrame(CopyFrame.encode(messageOf(CopyFrame, { chunk })).finish());
  await vi.waitFor(() => expect(asked).toEqual(["receive snapshot-1", "write"]));

  dial({ ...HEAD, snapshotId: "snapshot-2" });
  written.resolve();
  await vi.waitFor(() => expect(asked).toContain("install"));
  // Everything that could go on has gone on.
  await new Promise((resolve) => setImmediate(resolve));
  expect(asked).toEqual(["receive snapshot-1", "write", "finish", "install"]);
  installed.resolve(true);
  await vi.waitFor(() => expect(asked.at(-1)).toBe("receive snapshot-2"));
});
