import type { Account, Room } from "@parley/client/browser";
import { type ReactNode, useState } from "react";
import { Face } from "../../core/people/avatar.tsx";
import { usePeopleNamed } from "../../core/people/find-people.ts";
import { Handle } from "../../core/people/names.tsx";
import { StatusMark } from "../../core/people/status.tsx";
import { RoomMark } from "../../core/rooms/room-mark.tsx";
import { t } from "../../text/t.ts";
import { useChat, useRooms } from "../../ui/chat-context.ts";
import { compareNames, folded, peerOf, roomName, talkName, unreadOf } from "../../ui/format.ts";
import { useAction } from "../../ui/hooks.ts";
import { Combobox, Listbox, useListbox } from "../../ui/listbox.tsx";
import { type Closable, Modal } from "../../ui/modal.tsx";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { Alert, Button } from "../../ui/parts.tsx";
import { enterRoom, goTo } from "../../ui/route.ts";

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

export function QuickSwitcher({ onClose }: Closable): ReactNode {
  const { client, accountId } = useChat();
  const { rooms } = useRooms();
  const open = useOpenDialog();
  const { run, problem } = useAction();
  const [text, setText] = useState("");
  const { people, whenFound } = usePeopleNamed(text);
  const known = new Set(rooms.map(({ peer }) => peer?.id));
  const isOffered = ({ id }: Account) => !known.has(id);
  // Rooms come first, so that nothing moves when the people arrive.
  const list = useListbox([...matches(rooms, text, accountId), ...people.filter(isOffered)]);
  const pick = (one: Room | Account | undefined) => {
    if (one === undefined) open("directory", text);
    else if ("username" in one) {
      void run(() => enterRoom(client.call("openDirect", { username: one.username }), onClose));
    } else {
      onClose();
      goTo(one.id);
    }
  };
  return (
    <Modal title={t("switcher.title")} onClose={onClose}>
      <Combobox
        list={list}
        aria-label={t("switcher.field")}
        placeholder={t("switcher.field")}
        value={text}
        onText={setText}
        onEnter={async () => pick(list.active ?? (await whenFound())?.[0])}
      />
      <Alert text={problem} />
      {list.items.length === 0 && <p className="empty">{t("switcher.nothing")}</p>}
      <Listbox list={list} className="picks" label={t("switcher.matches")} onPick={pick}>
        {(one) => <Match one={one} />}
      </Listbox>
      <Button label={t("switcher.find")} onClick={() => open("directory", text)} />
    </Modal>
  );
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
