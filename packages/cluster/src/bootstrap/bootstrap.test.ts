// P9: edge cases of joining and founding that a running cluster rarely meets.
import {
  type BootstrapRecord,
  BootstrapState,
  MemberRole,
  messageOf,
  ParleyError,
  PeerFrame,
  type PeerHello,
  PROTOCOL_VERSION,
  type ServerRecord,
} from "@parley/protocol";
import { expect, test } from "vitest";
import { CLUSTER_TUNING, type ClusterConfig } from "../config.ts";
import type { Adoption } from "../membership/members.ts";
import type { ClusterPorts, LinkEnd, OutgoingLinkEvents } from "../ports.ts";
import { Bootstrap } from "./bootstrap.ts";
import { LISTENING_MS } from "./founding.ts";

const UUID = "0e3d8a52-6f5b-4f0c-9a53-2f4d1c7b8e90";
const SELF: ServerRecord = {
  nodeId: 7,
  raftId: 12,
  serverUuid: UUID,
  address: "node-7:7400",
  httpAddress: "",
  role: MemberRole.MEMBER_ROLE_LEARNER,
};
const RECORD: BootstrapRecord = {
  clusterId: "cluster",
  configHash: "hash",
  members: [{ ...SELF, nodeId: 1, raftId: 1, serverUuid: "another", address: "node-1:7400" }],
  self: SELF,
  setupTokenHash: new Uint8Array(0),
  settings: undefined,
};
const MEMBER: PeerHello = {
  protocolVersion: PROTOCOL_VERSION,
  clusterId: "cluster",
  nodeId: 1,
  raftId: 1,
  serverUuid: "another",
  bootstrapState: BootstrapState.BOOTSTRAP_STATE_MEMBER,
  configHash: "hash",
  address: "node-1:7400",
  httpAddress: "",
  witness: false,
  stateVersion: 1,
  listening: false,
  missedBy: "",
  log: undefined,
  takesCommands: false,
  settings: [],
  toNodeId: 7,
  toServerUuid: UUID,
};

type Configured = Pick<ClusterConfig, "nodes" | "join" | "hasJoinToken">;

/** An empty server. `say` sends it a member's frame; `standStill` passes time without timers. */
function emptyServer(config: Configured, listen: (address: string) => Promise<string>) {
  let nowMs = 0;
  let timers: { readonly dueMs: number; readonly action: () => void }[] = [];
  const after = (delayMs: number, action: () => void) => {
    const timer = { dueMs: nowMs + delayMs, action };
    timers.push(timer);
    return {
      cancel() {
        timers = timers.filter((one) => one !== timer);
      },
    };
  };
  const wait = async (ms: number) => {
    const untilMs = nowMs + ms;
    for (;;) {
      const [next] = timers
        .filter(({ dueMs }) => dueMs <= untilMs)
        .sort((a, b) => a.dueMs - b.dueMs);
      if (next === undefined) break;
      timers = timers.filter((one) => one !== next);
      nowMs = Math.max(nowMs, next.dueMs);
      next.action();
      await new Promise((resolve) => setImmediate(resolve));
    }
    nowMs = Math.max(nowMs, untilMs);
  };
  const standStill = (ms: number) => {
    nowMs += ms;
  };
  const dialled: string[] = [];
  let member: OutgoingLinkEvents | undefined;
  let failure: readonly [LinkEnd, string] | undefined;
  const stored: Uint8Array[] = [];
  const logged: string[] = [];
  const ports = {
    clock: { monotonicMs: () => nowMs, wallMs: () => nowMs, after },
    random: { int: () => 0, bytes: (length: number) => new Uint8Array(length) },
    sha256: () => new Uint8Array(32),
    logger: {
      debug() {},
      info: (_: object, text: string) => logged.push(text),
      warn: (_: object, text: string) => logged.push(text),
      error() {},
    },
    transport: {
      dial(address: string, events: OutgoingLinkEvents) {
        dialled.push(address);
        member = events;
        const end = failure;
        queueMicrotask(() => (end === undefined ? events.onOpen() : events.onEnd(...end)));
        return { send: () => true, close() {} };
      },
    },
    logStore: {
      async setIdentity({ bootstrap }: { readonly bootstrap: Uint8Array | undefined }) {
        if (bootstrap !== undefined) stored.push(bootstrap);
      },
    },
    listen,
  } as unknown as ClusterPorts;
  const settled = Promise.withResolvers<Adoption>();
  const bootstrap = new Bootstrap(
    {
      nodeId: 7,
      ...config,
      tuning: CLUSTER_TUNING,
      stateVersion: 1,
    },
    { serverUuid: UUID, bootstrap: undefined },
    { index: 0, term: 0 },
    ports,
    { onMember: settled.resolve, onFatal: settled.reject },
  );
  const say = (frame: Partial<PeerFrame>) =>
    member?.onFrame(PeerFrame.encode(messageOf(PeerFrame, frame)).finish());
  const failDials = (...how: readonly [LinkEnd, string]) => {
    failure = how;
  };
  return {
    bootstrap,
    say,
    failDials,
    wait,
    standStill,
    dialled,
    adopted: settled.promise,
    stored,
    logged,
  };
}

function joining(listen: (address: string) => Promise<string>) {
  return emptyServer({ nodes: [], join: ["node-1:7400"] }, listen);
}

/** One of the first: its file lists these, 7 is the server itself. */
function founder(...ids: readonly number[]) {
  const nodes = ids.map((id) => ({ id, address: `node-${id}:7400`, httpAddress: "" }));
  return emptyServer({ nodes, join: [] }, async () => "");
}

const ADMITTED = { admission: { record: RECORD, address: "", refusal: undefined } };

test.each([
  { hasJoinToken: false, expected: ["waiting to join: add it"] },
  { hasJoinToken: true, expected: [] },
])("only a server without a join token asks to be added: $hasJoinToken", async (row) => {
  const config = { nodes: [], join: ["node-1:7400"], hasJoinToken: row.hasJoinToken };
  const { bootstrap, say, logged } = emptyServer(config, async () => "");
  await bootstrap.begin();
  say({ hello: MEMBER });
  const refusal = new ParleyError("NOT_ADMITTED", "add it").toWire();
  say({ admission: { record: undefined, address: "", refusal } });
  expect(logged).toEqual(row.expected);
});

test("P9: one that is a member already, and was never told where to listen, listens before it is one", async () => {
  const heard: string[] = [];
  const { bootstrap, say, adopted } = joining(async (address) => {
    heard.push(address);
    expect(bootstrap.adoption).toBeUndefined();
    return "node-7:8400";
  });
  await bootstrap.begin();
  say({ hello: MEMBER });
  say(ADMITTED);
  expect((await adopted).self.raftId).toBe(12);
  expect(heard).toEqual(["node-7:7400"]);
  // Whoever is behind finds this node by what it says of itself.
  expect(bootstrap.hello()).toMatchObject({ address: "node-7:7400", httpAddress: "node-7:8400" });
});

test("P9: one that cannot listen where its cluster has it stops, and is no member", async () => {
  const { bootstrap, say, adopted, stored } = joining(async () => {
    throw new Error("address in use");
  });
  await bootstrap.begin();
  say({ hello: MEMBER });
  say(ADMITTED);
  await expect(adopted).rejects.toThrow("address in use");
  expect(stored).toEqual([]);
});

test("P9: one that is alone in its file makes a cluster when nobody has called for a moment", async () => {
  const { bootstrap, wait, adopted, stored } = founder(7);
  await bootstrap.begin();
  await wait(LISTENING_MS - 1);
  expect(stored).toEqual([]);
  await wait(1);
  const { record, self } = await adopted;
  expect(record.members).toEqual([self]);
  expect(self).toMatchObject({ nodeId: 7, raftId: 7, serverUuid: UUID });
  expect(stored).toHaveLength(1);
});

test("P9: one that is alone in its file and is called by members makes no cluster: it asks them", async () => {
  const { bootstrap, wait, say, dialled, adopted } = founder(7);
  await bootstrap.begin();
  await wait(LISTENING_MS - 1);
  bootstrap.calledByMember(MEMBER);
  await wait(1);
  expect(bootstrap.adoption).toBeUndefined();
  expect(dialled).toEqual(["node-1:7400"]);
  say({ hello: MEMBER });
  say(ADMITTED);
  expect((await adopted).self.raftId).toBe(12);
});

test("P9: one that stood still while it listened may have missed a call: it listens anew", async () => {
  const { bootstrap, wait, standStill, adopted, stored } = founder(7);
  await bootstrap.begin();
  await wait(LISTENING_MS - 1);
  standStill(5_000);
  await wait(LISTENING_MS - 1);
  expect(stored).toEqual([]);
  await wait(1);
  expect((await adopted).self.raftId).toBe(7);
});

test("P9: a cluster is made when all others have listened, too, and nobody misses them", async () => {
  const { bootstrap, wait, adopted, stored } = founder(7, 8);
  const fresh = {
    ...bootstrap.hello(),
    nodeId: 8,
    serverUuid: "eight",
    toNodeId: 7,
    toServerUuid: "",
  };
  await bootstrap.begin();
  bootstrap.receive({ ...fresh, listening: true });
  await wait(2 * LISTENING_MS);
  bootstrap.receive({ ...fresh, missedBy: "cluster" });
  await wait(LISTENING_MS);
  expect(stored).toEqual([]);
  bootstrap.receive(fresh);
  const { record } = await adopted;
  expect(record.members.map(({ serverUuid }) => serverUuid)).toEqual([UUID, "eight"]);
});

test("one that last heard that another listens asks it again, since that may be old news", async () => {
  const { bootstrap, wait, say, dialled, adopted } = founder(7, 8);
  const eight = {
    ...bootstrap.hello(),
    nodeId: 8,
    serverUuid: "eight",
    toNodeId: 7,
    toServerUuid: "",
  };
  await bootstrap.begin();
  await wait(LISTENING_MS);
  say({ hello: { ...eight, listening: true } });
  const dials = dialled.length;
  await wait(2_000);
  expect(dialled.length).toBeGreaterThan(dials);
  say({ hello: eight });
  expect((await adopted).record.members).toHaveLength(2);
});

test("one that is stopped while it listens makes no cluster", async () => {
  const { bootstrap, wait, stored } = founder(7);
  await bootstrap.begin();
  bootstrap.close();
  await wait(LISTENING_MS);
  expect(stored).toEqual([]);
});

test("one that waits says for whom and why, and not again while that stays so", async () => {
  const { bootstrap, wait, failDials, logged } = founder(7, 8);
  await bootstrap.begin();
  await wait(60_000);
  expect(logged).toEqual(["waiting for node-8:7400 (no answer)"]);
  failDials("refused", "");
  await wait(60_000);
  failDials("rejected", "it speaks TLS");
  await wait(60_000);
  expect(logged.slice(1)).toEqual([
    "waiting for node-8:7400 (nothing is listening there)",
    "waiting for node-8:7400 (it speaks TLS)",
  ]);
  bootstrap.close();
});
