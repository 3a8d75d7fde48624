// What keeps this node from its peers, for operators. The node takes any failed dial for a passing one and dials again within a second;
// a wrong certificate stays until somebody replaces it. So each problem is told when it is new, and now and then while it lasts.
import type { Logger } from "@parley/cluster";

const REPEAT_MS = 10 * 60_000;
/** More peers than any cluster has; beyond that something is told once too often (P11). */
const PEERS_MAX = 256;

export interface DialledPeer {
  /** host:port. */
  readonly address: string;
  /** 0 = any of the cluster. */
  readonly nodeId: number;
}

export class PeerProblems {
  readonly #logger: Logger;
  readonly #now: () => number;
  /** By address. */
  readonly #told = new Map<string, { readonly problem: string; readonly atMs: number }>();

  constructor(logger: Logger, now = () => performance.now()) {
    this.#logger = logger;
    this.#now = now;
  }

  tell({ address, nodeId }: DialledPeer, problem: string): void {
    const atMs = this.#now();
    const last = this.#told.get(address);
    if (last?.problem === problem && atMs - last.atMs < REPEAT_MS) return;
    if (this.#told.size >= PEERS_MAX) this.#told.clear();
    this.#told.set(address, { problem, atMs });
    const who = nodeId === 0 ? address : `node ${nodeId}`;
    this.#logger.warn({ peer: nodeId, address }, `no link to ${who}: ${problem}`);
  }

  /** The peer was reached: whatever keeps this node from it later is news. */
  forget(address: string): void {
    this.#told.delete(address);
  }
}
