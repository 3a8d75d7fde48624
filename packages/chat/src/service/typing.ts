// Tells a room's live members who is typing, except between accounts where one blocked the other.
// Signals are never stored, may be lost, and expire. Membership is checked here, even for a peer's.
import { LIMITS } from "@parley/protocol";
import type { FanOut } from "./fan-out.ts";
import { typistField } from "./frame-writer.ts";
import { BoundedTable } from "./limits.ts";
import type { Clock } from "./ports.ts";
import type { Replica } from "./replica.ts";

const ROOMS_MAX = 10_000;
const ACCOUNTS_MAX = 50_000;
/** Signals beyond this rate are dropped. */
const TOLD_PER_SECOND_MAX = 1_000;

export interface TypingParts {
  readonly replica: Pick<Replica, "accessCache" | "tellTyping" | "onTyping">;
  readonly clock: Clock;
  readonly fanOut: Pick<FanOut, "isIdle" | "liveIn">;
  readonly registry: { readonly isOverloaded: boolean };
}

export class Typing {
  readonly #parts: TypingParts;
  /** For each room, who was told of last and when (monotonic). */
  readonly #rooms = new BoundedTable<number, Map<number, number>>(ROOMS_MAX);
  /** When a client's word for an account was last passed on, whatever the room. */
  readonly #saidAtMs = new BoundedTable<number, number>(ACCOUNTS_MAX);
  #secondBeganMs = Number.NEGATIVE_INFINITY;
  #toldInSecond = 0;

  constructor(parts: TypingParts) {
    this.#parts = parts;
    parts.replica.onTyping((roomId, accountId, threadRootSeq) => {
      this.#tell(roomId, accountId, parts.clock.monotonicMs(), threadRootSeq);
    });
  }

  /** From a client of this node. A signal that is too frequent or not allowed is dropped. */
  said(roomId: number, accountId: number, threadRootSeq?: number): void {
    const { replica, clock } = this.#parts;
    const nowMs = clock.monotonicMs();
    const lastMs = this.#rooms.get(roomId)?.get(accountId) ?? Number.NEGATIVE_INFINITY;
    if (nowMs - lastMs < LIMITS.typingGapMsMin) return;
    const elsewhereMs = this.#saidAtMs.get(accountId) ?? Number.NEGATIVE_INFINITY;
    if (nowMs - elsewhereMs < LIMITS.typingElsewhereGapMsMin) return;
    if (!this.#tell(roomId, accountId, nowMs, threadRootSeq)) return;
    this.#saidAtMs.set(accountId, nowMs);
    replica.tellTyping(roomId, accountId, threadRootSeq);
  }

  /** A send ends the typing, so the next signal is news again. */
  sent(roomId: number, accountId: number): void {
    this.#rooms.get(roomId)?.delete(accountId);
    this.#saidAtMs.delete(accountId);
  }

  /** Returns whether it was told. */
  #tell(roomId: number, accountId: number, nowMs: number, threadRootSeq?: number): boolean {
    const { replica, clock, fanOut, registry } = this.#parts;
    if (registry.isOverloaded) return false;
    const { accessCache } = replica;
    const member = accessCache.membership(roomId, accountId);
    if (member === undefined || clock.wallMs() < member.writeForbiddenUntilMs) return false;
    if (accessCache.memberCount(roomId) > LIMITS.typingMembersMax) return false;
    // While events wait, the subscribers have not been told yet who has come and gone.
    if (!fanOut.isIdle || !this.#note(roomId, accountId, nowMs)) return false;
    if (!this.#mayTell(nowMs)) return false;
    const username = accessCache.account(accountId)?.username ?? "";
    const field = typistField({ roomId, accountId, username, threadRootSeq });
    for (const subscriber of fanOut.liveIn(roomId)) {
      const isOther = subscriber.accountId !== accountId;
      if (isOther && !accessCache.areApart(subscriber.accountId, accountId))
        subscriber.outlet.notify("typist", roomId, field);
    }
    return true;
  }

  /** False if the room has too many typists already. */
  #note(roomId: number, accountId: number, nowMs: number): boolean {
    const typists = this.#rooms.get(roomId) ?? new Map<number, number>();
    if (!typists.has(accountId) && typists.size >= LIMITS.typistsPerRoomMax) {
      for (const [id, atMs] of typists) {
        if (nowMs - atMs >= LIMITS.typingEndsMs) typists.delete(id);
      }
      if (typists.size >= LIMITS.typistsPerRoomMax) return false;
    }
    typists.set(accountId, nowMs);
    this.#rooms.set(roomId, typists);
    return true;
  }

  #mayTell(nowMs: number): boolean {
    if (nowMs - this.#secondBeganMs >= 1_000) {
      this.#secondBeganMs = nowMs;
      this.#toldInSecond = 0;
    }
    this.#toldInSecond += 1;
    return this.#toldInSecond <= TOLD_PER_SECOND_MAX;
  }
}
