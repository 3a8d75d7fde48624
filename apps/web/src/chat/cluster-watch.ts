// The cluster's state and recent events, for the cluster dialog.
import { type ParleyClient, platformClock, type Trouble } from "@parley/client/browser";
import { t } from "../text/t.ts";
import { Store } from "./store.ts";

/** Older servers do not report roles. */
export type NodeRole = "voter" | "learner" | "witness" | "unknown";

export interface NodePicture {
  readonly id: number;
  readonly role: NodeRole;
  readonly isLeader: boolean;
  /** The node that serves this page can hear it. */
  readonly isHeard: boolean;
  /** It is healthy, but this browser recently failed to reach it. */
  readonly isUnreached: boolean;
  /** The one that this page is connected to. */
  readonly isOurs: boolean;
  readonly isClockOff: boolean;
  /** The last revision on its disk, if known. */
  readonly position: number | undefined;
  /** Revisions behind the farthest. */
  readonly lag: number;
}

export interface ClusterHappening {
  readonly key: number;
  readonly atMs: number;
  readonly text: string;
}

export interface ClusterPicture {
  readonly nodes: readonly NodePicture[];
  readonly leaderId: number;
  readonly term: number;
  readonly hasQuorum: boolean;
  /** The newest last. */
  readonly happenings: readonly ClusterHappening[];
}

/** Indexed by `MemberRole`. */
const ROLES: readonly NodeRole[] = ["unknown", "voter", "learner", "witness"];

const HAPPENINGS_MAX = 50;
const EMPTY: ClusterPicture = { nodes: [], leaderId: 0, term: 0, hasQuorum: false, happenings: [] };

export class ClusterWatch extends Store {
  readonly #client: ParleyClient;
  readonly #stops: readonly (() => void)[];
  #picture = EMPTY;
  #ours = 0;
  #key = 0;

  constructor(client: ParleyClient) {
    super();
    this.#client = client;
    this.#stops = [client.onState(() => this.#look()), client.onPositions(() => this.#look())];
    this.#look();
  }

  readonly getSnapshot = (): ClusterPicture => this.#picture;

  close(): void {
    for (const stop of this.#stops) stop();
  }

  #look(): void {
    const { cluster, positions, state } = this.#client;
    if (cluster === undefined) return;
    const isOnline = state.phase === "online";
    const ours = isOnline ? state.nodeId : 0;
    const at = new Map(positions.map(({ nodeId, revision }) => [nodeId, revision]));
    const farthest = Math.max(0, ...at.values());
    const members = new Map(cluster.members.map((member) => [member.nodeId, member]));
    const ids = new Set([...cluster.nodes.map(({ id }) => id), ...members.keys(), ...at.keys()]);
    const { unreached } = this.#client;
    const nodes = [...ids]
      .sort((one, other) => one - other)
      .map((id) => ({
        id,
        role: ROLES[members.get(id)?.role ?? 0] ?? "unknown",
        isLeader: id === cluster.leaderId,
        isHeard: members.get(id)?.heard !== false,
        isUnreached: unreached.includes(id),
        isOurs: id === ours,
        isClockOff: members.get(id)?.clockDiffers === true,
        position: at.get(id),
        lag: farthest - (at.get(id) ?? farthest),
      }));
    const hasQuorum = isOnline && cluster.hasQuorum;
    const { leaderId, term } = cluster;
    const happenings = [
      ...this.#picture.happenings,
      ...this.#changes(leaderId, term, hasQuorum, ours),
    ];
    this.#ours = ours;
    this.#picture = {
      nodes,
      leaderId,
      term,
      hasQuorum,
      happenings: happenings.slice(-HAPPENINGS_MAX),
    };
    this.notify();
  }

  #lostText(): string {
    const { trouble } = this.#client.state;
    const node = `${this.#ours}`;
    return trouble === undefined
      ? t("happened.lost", { node })
      : t("happened.lostWhy", { node, why: troubleText(trouble) });
  }

  #changes(leaderId: number, term: number, hasQuorum: boolean, ours: number): ClusterHappening[] {
    const before = this.#picture;
    const texts: string[] = [];
    if (ours !== this.#ours) {
      texts.push(ours === 0 ? this.#lostText() : t("happened.connected", { node: `${ours}` }));
    }
    if (before.term > 0 && term > before.term)
      texts.push(t("happened.election", { term: `${term}` }));
    if (leaderId !== before.leaderId) {
      texts.push(
        leaderId === 0
          ? t("happened.noLeader")
          : t("happened.leads", { node: `${leaderId}`, term: `${term}` }),
      );
    }
    if (before.term > 0 && ours !== 0 && hasQuorum !== before.hasQuorum && this.#ours !== 0) {
      texts.push(t(hasQuorum ? "happened.majorityBack" : "happened.readOnly"));
    }
    const atMs = platformClock.wallMs() + this.#client.state.clockOffsetMs;
    return texts.map((text) => ({ key: this.#key++, atMs, text }));
  }
}

export function troubleText({ kind, address }: Trouble): string {
  return t(`trouble.${kind}`, { address });
}
