// Whether nodes with empty disks may make a new cluster out of what their file lists (P9). All of them are empty when a cluster
// begins, and also when all those disks were lost while servers live on that joined later. No disk tells the one from the other, only those
// servers can, by calling: a member dials every other one, whatever has become of it, at least once in CALLED_WITHIN_MS, for ever. So
//
// - each node listens for that long from its own start, and its hellos say that it does. They all start together, so it is waited for once;
// - who is called by a member says so too. One who is called is enough: the others may have been removed before their disks were emptied;
// - the record is made when every node has said since its start that it has listened, and that nobody misses it.
//
// What nobody can know is whether there are members that were down, or cut off from all of these nodes, as long as they listened. And what
// has never run need not listen: whoever started it may know that (`isFirstStart`).
import { type BootstrapRecord, MemberRole, type PeerHello } from "@parley/protocol";
import type { ConfiguredNode, NodeConfig } from "../config.ts";
import { CALLED_WITHIN_MS } from "../peers/peer-link.ts";
import type { Clock, Timer } from "../ports.ts";

/** Of who says it itself, and does not know yet whom it speaks to. */
export type OwnHello = Omit<PeerHello, "toNodeId" | "toServerUuid">;

const STEP_MS = 500;
/** The last step is for a call that was on its way. */
const STEPS = Math.ceil(CALLED_WITHIN_MS / STEP_MS) + 1;
/** A process that stood still for longer may have missed a call. */
const STILL_MS_MAX = 1_000;

/** A node with an empty disk listens for so long before it takes part in making a cluster. */
export const LISTENING_MS = STEPS * STEP_MS;

/** Listens from its making on, without a break. */
export class FoundingWait {
  readonly #clock: Clock;
  readonly #onDone: () => void;
  #timer: Timer | undefined;

  constructor(clock: Clock, onDone: () => void) {
    this.#clock = clock;
    this.#onDone = onDone;
    this.#step(STEPS);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #step(left: number): void {
    const sinceMs = this.#clock.monotonicMs();
    this.#timer = this.#clock.after(STEP_MS, () => {
      const tookMs = this.#clock.monotonicMs() - sinceMs;
      if (tookMs > STEP_MS + STILL_MS_MAX) this.#step(STEPS);
      else if (left > 1) this.#step(left - 1);
      else this.#onDone();
    });
  }
}

/**
 * The node that makes the record, by its id: the lowest one that has a chat, because it also tells people what the first account needs,
 * and forgets that when the account has come. All nodes have the same list, so they agree.
 */
export function founderOf(nodes: readonly ConfiguredNode[]): number {
  return Math.min(...nodes.filter(({ isWitness }) => isWitness !== true).map(({ id }) => id));
}

/** How a new cluster begins, from what all of its nodes say of themselves. */
export function genesisRecord(
  clusterId: string,
  { nodes, setupTokenHash }: NodeConfig,
  hellos: readonly OwnHello[],
): BootstrapRecord {
  return {
    clusterId,
    configHash: hellos[0]?.configHash ?? "",
    members: nodes.map((node) => ({
      nodeId: node.id,
      raftId: node.id,
      serverUuid: hellos.find(({ nodeId }) => nodeId === node.id)?.serverUuid ?? "",
      address: node.address,
      httpAddress: node.httpAddress,
      role: node.isWitness === true ? MemberRole.MEMBER_ROLE_WITNESS : MemberRole.MEMBER_ROLE_VOTER,
    })),
    self: undefined,
    setupTokenHash: setupTokenHash ?? new Uint8Array(),
    // Each has them in its file.
    settings: undefined,
  };
}
