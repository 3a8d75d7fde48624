import type { ClientState, ParleyClient, Trouble } from "@parley/client/browser";
import { expect, test } from "vitest";
import { ClusterWatch } from "./cluster-watch.ts";

const NODES = [{ id: 1, address: "127.0.0.1:7101" }];
const CLUSTER = { nodes: NODES, leaderId: 1, term: 3, hasQuorum: true, members: [] };

class StubClient {
  readonly cluster = CLUSTER;
  readonly positions = [];
  readonly unreached = [];
  state = { phase: "online", nodeId: 1, clockOffsetMs: 0 } as unknown as ClientState;
  #listener: () => void = () => {};

  onState(listener: () => void): () => void {
    this.#listener = listener;
    return () => {};
  }

  onPositions(): () => void {
    return () => {};
  }

  lose(kind: Trouble["kind"]): void {
    const trouble = { kind, address: "127.0.0.1:7101" };
    this.state = { ...this.state, phase: "dialing" as never, problem: "words of the SDK", trouble };
    this.#listener();
  }
}

test.each([
  ["closed", "127.0.0.1:7101 closed the connection"],
  ["refused", "127.0.0.1:7101 can't be reached"],
  ["timeout", "127.0.0.1:7101 timed out"],
  ["unauthenticated", "127.0.0.1:7101 rejected your session"],
  ["behind", "127.0.0.1:7101 doesn't have your session yet"],
  ["malformed", "127.0.0.1:7101 sent an invalid response"],
] as const)("a node that was lost, %s, is told of in the page's words", (kind, why) => {
  const client = new StubClient();
  const watch = new ClusterWatch(client as unknown as ParleyClient);
  client.lose(kind);
  const texts = watch.getSnapshot().happenings.map(({ text }) => text);
  expect(texts.at(-1)).toBe(`Lost connection to node 1: ${why}`);
});
