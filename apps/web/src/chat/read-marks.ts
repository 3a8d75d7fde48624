// Reports how far the user has read, at most once every two seconds per room or thread. Until the
// servers confirm it, the page counts those messages as read itself.
import type { ParleyClient, Room } from "@parley/client/browser";
import { Store } from "./store.ts";

const PAUSE_MS = 2_000;

interface Mark {
  readonly roomId: number;
  readonly threadRootSeq: number;
  /** Seen up to here. */
  wanted: number;
  /** Sent to the servers. */
  asked: number;
  /** Confirmed by the servers. */
  told: number;
  timer: ReturnType<typeof setTimeout> | undefined;
}

const NOTHING_UNREAD = { unreadCount: 0, mentionCount: 0 };

export class ReadMarks extends Store {
  readonly #client: ParleyClient;
  /** By room and thread. */
  readonly #marks = new Map<string, Mark>();
  /** Rooms and threads whose end the user is looking at. */
  #watched: readonly string[] = [];

  constructor(client: ParleyClient) {
    super();
    this.#client = client;
  }

  /** Marks only move forward. */
  seen(roomId: number, seq: number, threadRootSeq = 0): void {
    const key = keyOf(roomId, threadRootSeq);
    let mark = this.#marks.get(key);
    if (mark === undefined) {
      mark = { roomId, threadRootSeq, wanted: 0, asked: 0, told: 0, timer: undefined };
      this.#marks.set(key, mark);
    }
    if (seq <= mark.wanted) return;
    mark.wanted = seq;
    if (mark.timer === undefined) this.#tell(mark);
  }

  /** Sends pending marks now, because the page may be closing. */
  hurry(): void {
    for (const mark of this.#marks.values()) if (mark.wanted > mark.asked) this.#tell(mark);
  }

  /** Changes whenever `asSeen` might. */
  readonly getSnapshot = (): object => this.#watched;

  /** Counts everything that arrives as read, until the returned function is called. */
  watch(roomId: number, threadRootSeq: number): () => void {
    const key = keyOf(roomId, threadRootSeq);
    this.#watch([...this.#watched, key]);
    return () => this.#watch(this.#watched.filter((one) => one !== key));
  }

  /** Clears unread counts for what the user has seen. Returns `room` itself if none change. */
  asSeen(room: Room): Room {
    const isSeen = (threadRootSeq: number, readSeq: number) => {
      const key = keyOf(room.id, threadRootSeq);
      return this.#watched.includes(key) || (this.#marks.get(key)?.wanted ?? 0) > readSeq;
    };
    const threads = room.threads.map((thread) =>
      thread.unreadCount > 0 && isSeen(thread.threadRootSeq, thread.readSeq)
        ? { ...thread, ...NOTHING_UNREAD }
        : thread,
    );
    const counts = room.unreadCount > 0 && isSeen(0, room.readSeq) ? NOTHING_UNREAD : undefined;
    const isSame = counts === undefined && threads.every((one, at) => one === room.threads[at]);
    return isSame ? room : { ...room, ...counts, threads };
  }

  #watch(watched: readonly string[]): void {
    this.#watched = watched;
    this.notify();
  }

  override close(): void {
    for (const { timer } of this.#marks.values()) clearTimeout(timer);
    this.#marks.clear();
  }

  #tell(mark: Mark): void {
    const { roomId, threadRootSeq, wanted: seq } = mark;
    mark.asked = seq;
    clearTimeout(mark.timer);
    mark.timer = setTimeout(() => {
      mark.timer = undefined;
      if (mark.wanted > mark.told) this.#tell(mark);
    }, PAUSE_MS);
    this.#client.call("markRead", { roomId, seq, threadRootSeq }).then(
      () => {
        mark.told = Math.max(mark.told, seq);
      },
      // The timer retries.
      () => {},
    );
  }
}

function keyOf(roomId: number, threadRootSeq: number): string {
  return `${roomId}:${threadRootSeq}`;
}
