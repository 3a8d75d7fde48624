// How many bytes of the log a leader has in flight to each follower. Heartbeats share that link,
// so a follower that catches up over a thin line must not be sent seconds of entries at once.
import { CongestionWindow, type InFlight } from "@parley/protocol";
import type { Message } from "@parley/raft";
import type { MonotonicClock } from "../ports.ts";

/** The smallest window holds hundreds of messages, so only bulk data ever waits for it. */
export const APPEND_WINDOW = { step: 128 * 1024, max: 8 * 1024 * 1024, queueMs: 200 } as const;

interface Follower {
  readonly window: CongestionWindow;
  /** Without a gap, oldest first. The core bounds their number. */
  readonly appends: { readonly lastIndex: number; readonly sent: InFlight }[];
}

export class AppendWindows {
  readonly #clock: Pick<MonotonicClock, "monotonicMs">;
  readonly #followers = new Map<number, Follower>();

  constructor(clock: Pick<MonotonicClock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** Takes a MsgApp. */
  sent({ to, index, entries }: Pick<Message, "to" | "index" | "entries">): void {
    if (entries.length === 0) return;
    const { window, appends } = this.#follower(to);
    const isNext = (appends.at(-1)?.lastIndex ?? index) === index;
    if (!isNext) for (const { sent } of appends.splice(0)) window.lost(sent);
    let bytes = 0;
    for (const { data } of entries) bytes += data.length;
    const sent = window.sent(bytes, this.#clock.monotonicMs());
    appends.push({ lastIndex: index + entries.length, sent });
  }

  /** Takes a MsgAppResp that is no rejection. Returns that follower's window in bytes. */
  acknowledged({ from, index }: Pick<Message, "from" | "index">): number {
    const { window, appends } = this.#follower(from);
    while (appends[0] !== undefined && appends[0].lastIndex <= index) {
      window.acknowledged(appends[0].sent, this.#clock.monotonicMs());
      appends.shift();
    }
    return window.size;
  }

  clear(): void {
    this.#followers.clear();
  }

  #follower(id: number): Follower {
    let follower = this.#followers.get(id);
    if (follower === undefined) {
      follower = { window: new CongestionWindow(APPEND_WINDOW), appends: [] };
      this.#followers.set(id, follower);
    }
    return follower;
  }
}
