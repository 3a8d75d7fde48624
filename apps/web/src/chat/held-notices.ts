// "Mark all as read" for reactions and new rooms. The servers can't make those unread again, so
// the request is held back while it can be undone, as in `HeldMarks`.
import { LIMITS, ObservableValue } from "@parley/client/browser";
import type { Chat } from "./chat.ts";
import { perChat } from "./per-chat.ts";

/** The notices that the page shows as read. Sent ones stay, since a new reaction has a new id. */
class HeldNotices extends ObservableValue<ReadonlySet<number>> {
  readonly #client: Chat["client"];

  constructor(client: Chat["client"]) {
    super(new Set());
    this.#client = client;
  }

  hold(ids: readonly number[]): void {
    this.set(new Set([...this.getSnapshot(), ...ids]));
  }

  release(ids: readonly number[]): void {
    this.set(new Set([...this.getSnapshot()].filter((id) => !ids.includes(id))));
  }

  /** Sends those that are still held. After a failure they show as unread again. */
  async send(ids: readonly number[]): Promise<void> {
    const held = ids.filter((id) => this.getSnapshot().has(id));
    const calls: Promise<unknown>[] = [];
    while (held.length > 0) {
      const noticeIds = held.splice(0, LIMITS.activityPageMax);
      calls.push(this.#client.call("markActivityRead", { noticeIds }));
    }
    try {
      await Promise.all(calls);
    } catch (problem) {
      this.release(ids);
      throw problem;
    }
  }
}

export const heldNoticesOf = perChat(({ client }) => new HeldNotices(client));
