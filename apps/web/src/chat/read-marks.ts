// Tells the cluster how far the person has read: only what was on the screen of a focused page, at most once per room, and per
// thread of it, in two seconds. Until the servers have heard of it, what was seen counts as read here.
import type { ParleyClient, Room } from "@parley/client/browser";
import { Store } from "./store.ts";

const PAUSE_MS = 2_000;

interface Mark {
  readonly roomId: number;
  readonly threadRootSeq: number;
  /** Seen up to here. */
  wanted: number;
  /** The servers have been asked to keep this one, whether they answered or not. */
  asked: number;
  /** They have said that they do. */
  told: number;
  timer: ReturnType<typeof setTimeout> | undefined;
}

const NOTHING_UNREAD = { unreadCount: 0, mentionCount: 0 };

export class ReadMarks extends Store {
  readonly #client: ParleyClient;
  /** By room and thread. */
  readonly #marks = new Map<string, Mark>();
  /** Rooms and threads whose end somebody looks at. */
  #watched: readonly string[] = [];

  constructor(client: ParleyClient) {
    super();
    this.#client = client;
  }

  /** `seq` was seen; in a thread of the room, if it is not 0. A lower one than before says nothing. */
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

  /** Tells without a pause what was seen last: the page may be about to go. */
  hurry(): void {
    for (const mark of this.#marks.values()) if (mark.wanted > mark.asked) this.#tell(mark);
  }

  /** Another one when `asSeen` may say something else. */
  readonly getSnapshot = (): object => this.#watched;

  /** Somebody looks at the end of a room, or of a thread of it, and at all that comes, until what this returns is called. */
  watch(roomId: number, threadRootSeq: number): () => void {
    const key = keyOf(roomId, threadRootSeq);
    this.#watch([...this.#watched, key]);
    return () => this.#watch(this.#watched.filter((one) => one !== key));
  }

  /** The room without what is unread by its own word alone; the same object where there is no such thing. */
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

  close(): void {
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
      // Without a quorum it can't be told yet: it is tried again after the pause.
      () => {},
    );
  }
}

function keyOf(roomId: number, threadRootSeq: number): string {
  return `${roomId}:${threadRootSeq}`;
}
