import { CLUSTER_TUNING } from "../../src/config.ts";
import type { NodeState } from "../../src/node/state.ts";
import type { ClusterPorts } from "../../src/ports.ts";

type Loose<T> = { readonly [Key in keyof T]?: unknown };

/** A node with only what the part under test uses. Whole nodes run in chat/test/cluster. */
export function fakeNode(parts: Loose<NodeState> & { ports?: Loose<ClusterPorts> }): NodeState {
  const { clock, logger } = parts.ports ?? {};
  return { tuning: CLUSTER_TUNING, clock, logger, ...parts } as NodeState;
}
