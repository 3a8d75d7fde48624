// The account's rooms, kept current by events.

import {
  afterEvent,
  type CachedRoom,
  newCachedRoom,
  roomOf,
  unreadOf,
  withAccount,
} from "@parley/client";
import type { Event, Room } from "@parley/protocol";
import type { Caller } from "../connect/connection.ts";
import { findRoom, listRooms } from "../connect/lookups.ts";
import { printable } from "../text/format.ts";
import { roomTitle } from "../text/rooms.ts";

/** A room marked as unread counts as one message. */
function markedIn({ markedSeq }: Room): number {
  return markedSeq > 0 ? 1 : 0;
}

export class RoomBook {
  readonly #rows = new Map<number, CachedRoom>();

  get rooms(): readonly Room[] {
    return [...this.#rows.values()].map(({ room }) => room);
  }

  get(roomId: number): Room | undefined {
    return this.#rows.get(roomId)?.room;
  }

  /** Safe to print. */
  title(roomId: number): string {
    const room = this.get(roomId);
    return room === undefined ? `room ${roomId}` : printable(roomTitle(room));
  }

  find(reference: string): Room | undefined {
    return findRoom(this.rooms, reference);
  }

  async reload(caller: Caller): Promise<void> {
    this.load((await listRooms(caller)).rooms);
  }

  /** Replaces all rooms, except those that events have already advanced further. */
  load(rooms: readonly Room[]): void {
    const before = new Map(this.#rows);
    this.#rows.clear();
    for (const room of rooms) {
      const known = before.get(room.id)?.room;
      const isBehind = known !== undefined && known.lastSeq > room.lastSeq;
      const readSeq = Math.max(room.readSeq, known?.readSeq ?? 0);
      this.put(isBehind ? { ...known, readSeq } : { ...room, readSeq });
    }
  }

  put(room: Room): void {
    // Revision 0 lets every later event apply.
    this.#rows.set(room.id, newCachedRoom(room, 0));
  }

  /** Includes followed threads. */
  unread(roomId: number): number {
    const room = this.get(roomId);
    return room === undefined ? 0 : unreadOf(room).unread || markedIn(room);
  }

  /** Unread messages that call for attention. In a muted room, only mentions do. */
  waiting(roomId: number): number {
    const room = this.get(roomId);
    if (room === undefined) return 0;
    const { unread, mentions } = unreadOf(room);
    return (room.muted ? mentions : unread) || markedIn(room);
  }

  waitingExcept(roomId: number): number {
    let count = 0;
    for (const id of this.#rows.keys()) if (id !== roomId) count += this.waiting(id);
    return count;
  }

  /** Estimates the counts until the server's read marker arrives. */
  markRead(roomId: number, seq: number): void {
    const room = this.get(roomId);
    if (room === undefined || seq <= room.readSeq) return;
    const left = Math.max(0, room.lastSeq - seq);
    const unreadCount = Math.min(room.unreadCount, left);
    const mentionCount = Math.min(room.mentionCount, left);
    this.put({ ...room, readSeq: seq, unreadCount, mentionCount });
  }

  apply(event: Event, ownId: number): void {
    if (event.event?.$case === "accountChanged") {
      for (const [id, row] of this.#rows) this.#rows.set(id, withAccount(row, event.event.value));
    }
    const roomId = roomOf(event);
    const row = afterEvent(this.#rows.get(roomId), event, ownId);
    if (row === undefined) this.#rows.delete(roomId);
    else this.#rows.set(roomId, row);
  }
}
