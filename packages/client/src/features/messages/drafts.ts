// Keeps a device's drafts the same as the account's. The device's own copy is the one that is
// edited, so writing needs no connection. It is saved in pauses, never for a key.
import { type Draft, LIMITS, ParleyError, type Reason, SINCE_0_4_0 } from "@parley/protocol";
import type { ParleyClient } from "../../client.ts";
import { platformClock } from "../../platform.ts";
import type { Clock, Timer } from "../../ports.ts";
import type { EventFeed } from "../../views/event-feed.ts";
import { View } from "../../views/observable.ts";

export type DraftPlace = Pick<Draft, "roomId" | "threadRootSeq">;
export type DraftContent = Pick<Draft, "text" | "replyToSeq">;

/**
 * Another device has changed a draft that has changes here too. "merged": it now has both.
 * "ended": it was sent or discarded there, and stays here.
 */
export type DraftConflict = "merged" | "ended";

/** Where a device keeps its drafts. It must outlive the client, as the outbox does. */
export interface DraftStore {
  /** Ends with the store's contents, since it vouches that they include this device's saves. */
  readonly deviceId: string;
  /** Those with a text or a base. */
  places(): readonly DraftPlace[];
  get(place: DraftPlace): DraftContent;
  set(place: DraftPlace, content: DraftContent, conflict: DraftConflict | undefined): void;
  /** The account's draft that the device's was made from. */
  baseOf(place: DraftPlace): Draft | undefined;
  setBase(place: DraftPlace, base: Draft | undefined): void;
}

/** Most messages are written and sent without so long a pause, and so cost no save. */
const PAUSE_MS = 4_000;
const RETRY_MS = 15_000;
const LASTING: readonly Reason[] = [
  "LIMIT_REACHED",
  "INVALID_ARGUMENT",
  "MALFORMED",
  "ROOM_NOT_FOUND",
  "BANNED",
  "NOT_A_MEMBER",
];
const encoder = new TextEncoder();

export class DraftSync extends View {
  readonly #client: ParleyClient;
  readonly #store: DraftStore;
  readonly #clock: Clock;
  #timer: Timer | undefined;
  #work = Promise.resolve();
  #mustLoad = true;
  #isClosed = false;

  constructor(client: ParleyClient, feed: EventFeed, store: DraftStore, clock = platformClock) {
    super();
    [this.#client, this.#store, this.#clock] = [client, store, clock];
    this.onClose.push(
      feed.onEvents((events) => {
        for (const { event } of events) if (event?.$case === "draft") this.#hear(event.value);
      }),
      feed.onReset(() => {
        this.#mustLoad = true;
        void this.save();
      }),
      // Goes on at once after a reconnection or an upgrade.
      client.onState(() => this.#mustLoad && !feed.isReloading && void this.save()),
      () => {
        this.#isClosed = true;
        this.#timer?.cancel();
      },
    );
    if (!feed.isReloading) void this.save();
  }

  /** Call it after each change in the store. A draft that was sent leaves other devices at once. */
  edited(place: DraftPlace): void {
    const isGone = this.#store.get(place).text === "" && this.#store.baseOf(place)?.text;
    this.#saveAfter(isGone ? 0 : PAUSE_MS);
  }

  /** Saves now, as when the user turns away. It never rejects, and tries again by itself. */
  save(): Promise<void> {
    this.#timer?.cancel();
    this.#work = this.#work.then(() =>
      this.#exchange().catch(() => {
        this.#mustLoad = true;
        this.#saveAfter(RETRY_MS);
      }),
    );
    return this.#work;
  }

  #saveAfter(delayMs: number): void {
    this.#timer?.cancel();
    if (!this.#isClosed) this.#timer = this.#clock.after(delayMs, () => void this.save());
  }

  async #exchange(): Promise<void> {
    if (this.#isClosed || this.#client.stateVersion < SINCE_0_4_0) return;
    if (this.#mustLoad) await this.#load();
    for (const place of this.#store.places()) await this.#saveAt(place);
  }

  async #load(): Promise<void> {
    this.#mustLoad = false;
    const { drafts, revision, stale } = await this.#client.call("listDrafts", {});
    if (this.#isClosed) return;
    this.#mustLoad ||= stale;
    for (const draft of drafts) this.#hear(draft);
    // The servers lack what they had: it gave way to newer drafts, or a backup was restored.
    for (const place of this.#store.places()) {
      const base = this.#store.baseOf(place);
      const listed = drafts.find((one) => isSamePlace(one, place));
      const isLost = base && base.revision <= revision && base.revision > (listed?.revision ?? 0);
      if (isLost) this.#store.setBase(place, listed);
    }
  }

  async #saveAt(place: DraftPlace): Promise<void> {
    const store = this.#store;
    const [mine, base] = [store.get(place), store.baseOf(place)];
    if (this.#isClosed || isSaved(mine, base)) return;
    if (encoder.encode(mine.text).length > LIMITS.bodyBytesMax) return;
    const draft = { ...place, ...mine, deviceId: store.deviceId };
    const request = { ...draft, baseRevision: base?.revision ?? 0 };
    const answer = await this.#client.call("saveDraft", request).catch(unlessLasting);
    if (answer === undefined || this.#isClosed) return;
    if (answer.saved) return this.#hear({ ...draft, revision: answer.revision });
    await this.#load();
    this.#saveAfter(PAUSE_MS);
  }

  #hear(theirs: Draft): void {
    const store = this.#store;
    const [mine, base] = [store.get(theirs), store.baseOf(theirs)];
    if (theirs.revision <= (base?.revision ?? 0)) return;
    if (theirs.deviceId !== store.deviceId) {
      const text = mergedDraft(base?.text ?? "", mine.text, theirs.text);
      const { replyToSeq } = text === theirs.text ? theirs : mine;
      const isMerged = text !== mine.text && text !== theirs.text;
      const isEnded = theirs.text === "" && text !== "" && Boolean(base?.text);
      const conflict = isMerged ? "merged" : isEnded ? "ended" : undefined;
      if (text + mine.text !== "") store.set(theirs, { text, replyToSeq }, conflict);
    }
    store.setBase(theirs, theirs);
    // Its own save may arrive after the text was sent.
    if (!isSaved(store.get(theirs), theirs)) this.edited(theirs);
  }
}

/** A refusal that a retry won't change leaves that draft on this device alone. */
function unlessLasting(cause: unknown): undefined {
  if (!LASTING.includes(ParleyError.from(cause).reason)) throw cause;
}

function isSamePlace(one: DraftPlace, other: DraftPlace): boolean {
  return one.roomId === other.roomId && one.threadRootSeq === other.threadRootSeq;
}

function isSaved({ text, replyToSeq }: DraftContent, base: Draft | undefined): boolean {
  return text === (base?.text ?? "") && (text === "" || replyToSeq === base?.replyToSeq);
}

/** If both have changed `base`, each side's new lines are kept, and neither's removed ones. */
export function mergedDraft(base: string, mine: string, theirs: string): string {
  if (mine === base) return theirs;
  if (theirs === base || mine.startsWith(theirs)) return mine;
  if (theirs.startsWith(mine)) return theirs;
  const [before, others] = [new Set(base.split("\n")), theirs.split("\n")];
  const isKept = (line: string) => line === "" || !before.has(line) || others.includes(line);
  const lines = mine.split("\n").filter(isKept);
  // From the end, each of their new lines goes before the one that follows it in their text.
  let at = lines.length;
  for (const line of others.toReversed()) {
    const found = at === 0 ? -1 : lines.lastIndexOf(line, at - 1);
    if (found >= 0) at = found;
    else if (!before.has(line) && !lines.includes(line)) lines.splice(at, 0, line);
  }
  return lines.join("\n");
}
