import { CLUSTER_TUNING } from "../../src/config.ts";
import type { RunningNode } from "../../src/node/running-node.ts";
import type { ClusterPorts } from "../../src/ports.ts";

type Loose<T> = { readonly [Key in keyof T]?: unknown };

/** A node with only what the part under test uses. Whole nodes run in packages/node/test. */
export function fakeNode(parts: Loose<RunningNode> & { ports?: Loose<ClusterPorts> }): RunningNode {
  const { clock, logger } = parts.ports ?? {};
  const roundTrips = { farthestMs: 0, toPeerMs: () => 0 };
  return { tuning: CLUSTER_TUNING, roundTrips, clock, logger, ...parts } as RunningNode;
}
