// P17: a plain model of what a person was sent and has read, and how the state that the page draws
// may differ from it. The model learns only from what people did, never from a list or an event.
import type { InboxFilterName, InboxState } from "@parley/client";

export const P17 = "P17 the inbox misses nothing";

export interface Sent {
  readonly roomId: number;
  readonly seq: number;
  readonly threadRootSeq: number;
  readonly author: string;
  readonly isDirect: boolean;
  /** Whom it named when it was sent, and perhaps "room". An edit calls nobody. */
  readonly named: readonly string[];
  readonly quotedAuthor: string | undefined;
  body: string;
  isDeleted: boolean;
  /** Of its last change. */
  revision: number;
}

type Place = Pick<Sent, "roomId" | "threadRootSeq">;

interface ExpectedRow {
  readonly name: string;
  readonly unread: readonly Sent[];
}

export const placeOf = ({ roomId, threadRootSeq }: Place): string => `${roomId}/${threadRootSeq}`;

export class InboxModel {
  readonly name: string;
  /** All of the team's messages, oldest first. */
  readonly #sent: readonly Sent[];
  readonly roomIds = new Set<number>();
  readonly mutedRoomIds = new Set<number>();
  keywords: readonly string[] = [];
  /** By place. */
  readonly readSeqs = new Map<string, number>();
  readonly follows = new Map<string, boolean>();
  readonly marks = new Map<Sent, "read" | "unread">();
  /** What the person has read through in its room or thread. */
  readonly #seen = new Set<Sent>();
  /** Of the person's own last action. */
  revision = 0;

  constructor(name: string, sent: readonly Sent[]) {
    this.name = name;
    this.#sent = sent;
  }

  get visible(): Sent[] {
    return this.#sent.filter(({ roomId, isDeleted }) => this.roomIds.has(roomId) && !isDeleted);
  }

  follow(place: Place, readSeq: number): void {
    if (this.follows.get(placeOf(place))) return;
    this.follows.set(placeOf(place), true);
    this.readSeqs.set(placeOf(place), readSeq);
  }

  readUpTo(message: Sent): void {
    if (!this.#isAhead(message)) return;
    const place = placeOf(message);
    for (const one of this.#sent)
      if (placeOf(one) === place && one.seq <= message.seq && this.#isAhead(one))
        this.#seen.add(one);
    this.readSeqs.set(place, message.seq);
  }

  mark(message: Sent, as: "read" | "unread"): void {
    if (as === "unread" && this.#isAhead(message)) this.marks.delete(message);
    else this.marks.set(message, as);
  }

  /** What is wrong with a state that has had the time to settle. */
  differenceFrom({ filter, status, badge, rows }: InboxState): string | undefined {
    const expectedBadge = this.#rows("all").filter(({ unread }) => unread.length > 0).length;
    const expected = this.#rows(filter ?? "all");
    const due = (filter ? expected : []).map(
      ({ name, unread }) => `${name}, unread [${unread.map(({ seq }) => seq)}]`,
    );
    const shown = rows.map(({ key, item, seq }) => {
      const words = item.messages.map(({ body }) => body);
      const name = key.startsWith("message") ? ` opens ${seq} "${words}"` : "";
      return `${placeOf(item)}${name}, unread [${item.unreadSeqs}]`;
    });
    const missing = due.filter((one) => !shown.includes(one));
    const needless = shown.filter((one, at) => !due.includes(one) || shown.indexOf(one) < at);
    if (missing.length + needless.length > 0)
      return `lacks {${missing.join("; ")}} and has {${needless.join("; ")}}`;
    if (badge !== expectedBadge) return `has the badge ${badge}, not ${expectedBadge}`;
    const expectedStatus = expected.some(({ unread }) => unread.length > 0)
      ? "unread"
      : "caught-up";
    return status === expectedStatus ? undefined : `is ${status}, not ${expectedStatus}`;
  }

  /** An unread message of which a device with this cursor knows, although it says "caught up". */
  overlookedBy({ filter = "all", status }: InboxState, cursor: number): Sent | undefined {
    if (status !== "caught-up" || cursor < this.revision) return undefined;
    const unread = this.#rows(filter).flatMap((row) => row.unread);
    return unread.find(({ revision }) => revision <= cursor);
  }

  #rows(filter: InboxFilterName): ExpectedRow[] {
    const received = this.visible.filter(({ author }) => author !== this.name);
    const rowOf = (name: string, messages: Sent[]): ExpectedRow => ({
      name,
      unread: messages.filter(
        (one) => placeOf(one) === name && this.#isAhead(one) && this.#isUnread(one),
      ),
    });
    if (filter === "threads")
      return [...this.follows].flatMap(([name, is]) => (is ? rowOf(name, received) : []));
    const mentions = received
      .filter((one) => this.#isMention(one))
      .map((one) => ({
        name: `${placeOf(one)} opens ${one.seq} "${one.body}"`,
        unread: this.#isUnread(one) || this.marks.get(one) === "unread" ? [one] : [],
      }));
    if (filter === "mentions") return mentions;
    const others = received
      .filter((one) => !this.#isMention(one) && !this.mutedRoomIds.has(one.roomId))
      .filter((one) => !one.named.includes("room"))
      .filter((one) => (one.threadRootSeq > 0 ? this.#hasPosition(one) : one.isDirect));
    return [...mentions, ...[...new Set(others.map(placeOf))].map((name) => rowOf(name, others))];
  }

  #isMention(message: Sent): boolean {
    const { named, roomId, isDirect, quotedAuthor, body } = message;
    if (named.includes(this.name)) return true;
    // In a thread, `@room` is for those who followed it at the time.
    if (named.includes("room") && (this.#isAhead(message) || this.#seen.has(message))) return true;
    if (isDirect || this.mutedRoomIds.has(roomId)) return false;
    return quotedAuthor === this.name || this.keywords.some((word) => body.includes(word));
  }

  #isUnread(message: Sent): boolean {
    return !this.#seen.has(message) && this.marks.get(message) !== "read";
  }

  #isPassed(message: Sent): boolean {
    return message.seq <= (this.readSeqs.get(placeOf(message)) ?? 0);
  }

  #hasPosition(place: Place): boolean {
    return place.threadRootSeq === 0 || this.follows.get(placeOf(place)) === true;
  }

  #isAhead(message: Sent): boolean {
    return this.#hasPosition(message) && !this.#isPassed(message);
  }
}
