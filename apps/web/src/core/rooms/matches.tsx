// Finds one's rooms by a part of their name, for lists to pick from.
import type { Account, Room } from "@parley/client/browser";
import { useChat } from "../../ui/chat-context.ts";
import { compareNames, folded, peerOf, roomName, talkName, unreadOf } from "../../ui/format.ts";
import { Face } from "../people/avatar.tsx";
import { Handle } from "../people/names.tsx";
import { StatusMark } from "../people/status.tsx";
import { RoomMark } from "./room-mark.tsx";

const SHOWN_MAX = 12;

/** Ranks name prefixes, then word prefixes, then the rest. Groups lose ties; unread rooms win. */
export function matches(rooms: readonly Room[], text: string, ownId: number): readonly Room[] {
  const wanted = folded(text.trim());
  const words = wanted.split(/[\s,]+/);
  const ranked = rooms.flatMap((room) => {
    const name = folded(`${roomName(room, ownId)} ${room.peer?.username ?? ""}`.trim());
    const at = name.indexOf(wanted);
    if (at < 0 && !(room.group && words.every((word) => name.includes(word)))) return [];
    const rank = at === 0 ? 0 : /[\s_-]/.test(name[at - 1] ?? "") ? 1 : 2;
    return [{ room, rank, name, isUnread: unreadOf(room) > 0 }];
  });
  ranked.sort(
    (one, other) =>
      one.rank - other.rank ||
      Number(!!one.room.group) - Number(!!other.room.group) ||
      Number(other.isUnread) - Number(one.isUnread) ||
      one.name.length - other.name.length ||
      compareNames(one.name, other.name),
  );
  return ranked.slice(0, SHOWN_MAX).map(({ room }) => room);
}

export function Match({ one }: { readonly one: Room | Account }) {
  const { accountId } = useChat();
  const isPerson = "username" in one;
  const person = isPerson ? one : peerOf(one);
  return (
    <>
      {isPerson ? <Face account={one} /> : <RoomMark room={one} />}
      <bdi>{isPerson ? talkName(one, accountId) : roomName(one, accountId)}</bdi>
      <Handle account={person} />
      <StatusMark account={person} />
      {!isPerson && unreadOf(one) > 0 && <span className="badge">{unreadOf(one)}</span>}
    </>
  );
}
