// The cluster's state and recent events, for the cluster dialog.
import { type ParleyClient, platformClock, type Trouble, View } from "@parley/client/browser";
import { perChat } from "../../chat/per-chat.ts";
import { t } from "./texts.ts";

interface Happening {
  readonly key: number;
  readonly atMs: number;
  readonly text: string;
}

const HAPPENINGS_MAX = 50;

export class ClusterWatch extends View {
  /** `ours` is the node that this page is connected to, or 0. The newest happening is last. */
  #picture = { ours: 0, leaderId: 0, term: 0, hasQuorum: false, happenings: [] as Happening[] };
  #key = 0;

  constructor(client: ParleyClient) {
    super();
    const look = () => this.#look(client);
    this.onClose.push(client.onState(look), client.onPositions(look));
    look();
  }

  /** Also changes whenever the client's members or positions do. */
  readonly getSnapshot = () => this.#picture;

  #look({ cluster, state }: ParleyClient): void {
    if (cluster === undefined) return;
    const before = this.#picture;
    const { leaderId, term } = cluster;
    const ours = state.phase === "online" ? state.nodeId : 0;
    const hasQuorum = ours !== 0 && cluster.hasQuorum;
    const happenings = [...before.happenings];
    const atMs = platformClock.wallMs() + state.clockOffsetMs;
    const note = (text: string) => happenings.push({ key: this.#key++, atMs, text });
    if (ours !== before.ours) {
      const node = `${ours || before.ours}`;
      if (ours !== 0) note(t("happened.connected", { node }));
      else if (state.trouble === undefined) note(t("happened.lost", { node }));
      else note(t("happened.lostWhy", { node, why: troubleText(state.trouble) }));
    }
    if (before.term > 0 && term > before.term) note(t("happened.election", { term: `${term}` }));
    if (leaderId !== before.leaderId) {
      const leader = { node: `${leaderId}`, term: `${term}` };
      note(leaderId === 0 ? t("happened.noLeader") : t("happened.leads", leader));
    }
    if (before.term > 0 && ours !== 0 && before.ours !== 0 && hasQuorum !== before.hasQuorum) {
      note(t(hasQuorum ? "happened.majorityBack" : "happened.readOnly"));
    }
    happenings.splice(0, happenings.length - HAPPENINGS_MAX);
    this.#picture = { ours, leaderId, term, hasQuorum, happenings };
    this.changed();
  }
}

const TROUBLES = {
  closed: "trouble.closed",
  refused: "trouble.refused",
  timeout: "trouble.timeout",
  unauthenticated: "trouble.unauthenticated",
  behind: "trouble.behind",
  malformed: "trouble.malformed",
} as const;

export function troubleText({ kind, address }: Trouble): string {
  return t(TROUBLES[kind], { address });
}

export const clusterWatchOf = perChat(({ client }) => new ClusterWatch(client));
