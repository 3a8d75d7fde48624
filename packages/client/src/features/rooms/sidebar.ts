// How the account has arranged its list of rooms, and when each room last had a message.
import { type Room, SINCE_0_3_0, type Sidebar, withDefaults } from "@parley/protocol";
import type { ParleyClient } from "../../client.ts";
import { supportFor } from "../../state-version.ts";
import type { EventFeed } from "../../views/event-feed.ts";
import { ObservableValue } from "../../views/observable.ts";
import { unreadOf } from "../messages/unread.ts";

/** Whether the room is a closed conversation. A newer message or an unread one brings it back. */
export function isClosed(room: Room, { closed }: Pick<Sidebar, "closed">): boolean {
  if (room.starred || room.markedSeq > 0) return false;
  const isCovered = closed.some(({ roomId, seq }) => roomId === room.id && seq >= room.lastSeq);
  return isCovered && unreadOf(room).unread === 0;
}

export interface Arrangement {
  readonly sidebar: Sidebar;
  /** By room, when its newest message was sent. Rooms without messages are missing. */
  readonly newestMs: ReadonlyMap<number, number>;
}

const UNTOUCHED: Sidebar = {
  quietHidden: false,
  starredFolded: false,
  roomsFolded: false,
  directFolded: false,
  closed: [],
};

/** It costs one read, then follows events. Until that read is answered, `kept` stands in. */
export class OwnSidebar extends ObservableValue<Arrangement> {
  #revision = 0;
  #hasAsked = false;

  constructor(client: ParleyClient, feed: EventFeed, kept: Partial<Sidebar> = {}) {
    super({ sidebar: withDefaults(UNTOUCHED, kept), newestMs: new Map() });
    this.onClose.push(
      feed.onEvents((events) => {
        for (const { event, revision } of events) {
          if (event?.$case === "sidebar") this.#take(event.value, revision);
        }
        this.#note(events.flatMap(({ event }) => (event?.$case === "message" ? event.value : [])));
      }),
      feed.onReset(() => void this.#load(client, feed)),
      // Tries again after a failure or a stale answer, and once the cluster is upgraded.
      client.onState(() => this.#hasAsked || void this.#load(client, feed)),
    );
    void this.#load(client, feed);
  }

  async #load(client: ParleyClient, feed: EventFeed): Promise<void> {
    if (feed.isReloading || supportFor(client, SINCE_0_3_0) !== "supported") return;
    this.#hasAsked = true;
    const answer = await client.call("getSidebar", { withNewest: true }).catch(() => undefined);
    if (answer === undefined || answer.stale) this.#hasAsked = false;
    if (answer?.sidebar === undefined) return;
    this.#take(answer.sidebar, answer.revision);
    this.#note(answer.newest);
  }

  /** An answer may arrive after a newer event. */
  #take(sidebar: Sidebar, revision: number): void {
    if (revision < this.#revision) return;
    this.#revision = revision;
    const now = this.getSnapshot();
    if (JSON.stringify(sidebar) !== JSON.stringify(now.sidebar)) this.set({ ...now, sidebar });
  }

  #note(messages: readonly { readonly roomId: number; readonly sentAtMs: number }[]): void {
    if (messages.length === 0) return;
    const now = this.getSnapshot();
    const newestMs = new Map(now.newestMs);
    for (const { roomId, sentAtMs } of messages) {
      newestMs.set(roomId, Math.max(sentAtMs, newestMs.get(roomId) ?? 0));
    }
    this.set({ ...now, newestMs });
  }
}
