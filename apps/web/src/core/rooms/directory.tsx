// All rooms that one can open, and people to message.
import type { Account, Room } from "@parley/client/browser";
import { nameIncludes } from "@parley/protocol/text";
import { useState } from "react";
import { loadPages } from "../../chat/pages.ts";
import { useChat, useRooms, useShown } from "../../ui/chat-context.ts";
import { Form } from "../../ui/form.tsx";
import { compareNames, isDirect, plainName } from "../../ui/format.ts";
import { useAction } from "../../ui/hooks.ts";
import { Modal } from "../../ui/modal.tsx";
import type { DialogProps } from "../../ui/open-dialog.ts";
import { Alert, Button, QuietButton } from "../../ui/parts.tsx";
import { enterRoom, goTo } from "../../ui/route.ts";
import { useWhileTyping } from "../../ui/while-typing.ts";
import { plainPattern, useDisplayNameSearch } from "../people/find-people.ts";
import { Person } from "../people/person.tsx";
import { RoomMark } from "./room-mark.tsx";
import { t } from "./texts.ts";

const PAGE = 50;

export function Directory({ text: initial, onClose }: DialogProps) {
  const { client } = useChat();
  const [text, setText] = useState(initial);
  const [pages, setPages] = useState(1);
  const { run, problem } = useAction();
  const extend = useDisplayNameSearch();
  const name = text.trim().replace(/^[#@]/, "");
  const found = useWhileTyping(`${pages}:${name}`, async (signal) => {
    const request = { pattern: name === "" ? "" : `*${plainPattern(name)}*`, pageSize: PAGE };
    const roomsFrom = (pageToken: string) =>
      client.call("listRooms", { ...request, public: true, pageToken }, { signal });
    const [listed, { accounts }] = await Promise.all([
      loadPages(pages, roomsFrom),
      client.call("listAccounts", request, { signal }),
    ]);
    return {
      rooms: listed.flatMap(({ rooms }) => rooms),
      hasMore: listed.at(-1)?.nextPageToken !== "",
      accounts: (await extend(accounts, name)).filter((one) => !one.deactivated).slice(0, PAGE),
    };
  });
  const { rooms = [], hasMore, accounts } = found.value ?? {};
  const own = useRooms()
    .rooms.filter((room) => !isDirect(room) && nameIncludes(room.name, name))
    .sort((one, other) => compareNames(one.name, other.name));
  useShown(accounts?.map(({ id }) => id) ?? []);
  const open = ({ id }: Room) => {
    onClose();
    goTo(id);
  };
  const join = ({ id: roomId }: Room) =>
    run(() => enterRoom(client.call("joinRoom", { roomId }), onClose));
  const message = ({ username }: Account) =>
    run(() => enterRoom(client.call("openDirect", { username }), onClose));
  const openFirst = async () => {
    const all = name === "" ? undefined : await found.whenFound();
    const room = all && (all.rooms[0] ?? own[0]);
    if (room) open(room);
    else if (all?.accounts[0]) await message(all.accounts[0]);
  };
  const more = <QuietButton label={t("directory.more")} onClick={() => setPages(pages + 1)} />;
  return (
    <Modal title={t("directory.title")} onClose={onClose} className="wide directory">
      <Form onSubmit={openFirst}>
        <input
          aria-label={t("directory.name")}
          value={text}
          onChange={(event) => {
            setText(event.target.value);
            setPages(1);
          }}
          placeholder={t("directory.hint")}
          autoComplete="off"
          data-first-focus
        />
      </Form>
      <Alert text={found.problem || problem} />
      {found.value && rooms.length + own.length === 0 && (
        <p className="empty">{t("directory.noSuchRooms")}</p>
      )}
      <Rooms title={t("directory.rooms")} rooms={rooms} onOpen={open} onJoin={join} />
      {hasMore && more}
      <Rooms title={t("directory.own")} rooms={own.slice(0, pages * PAGE)} onOpen={open} />
      {own.length > pages * PAGE && more}
      <h3>{t("directory.people")}</h3>
      {accounts?.length === 0 && <p className="empty">{t("directory.nobody")}</p>}
      <ul className="picks">
        {accounts?.map((account) => (
          <li key={account.id}>
            <button type="button" onClick={() => message(account)}>
              <Person account={account} />
              <span className="action">{t("directory.write")}</span>
            </button>
          </li>
        ))}
      </ul>
    </Modal>
  );
}

interface RoomsProps {
  readonly title: string;
  readonly rooms: readonly Room[];
  readonly onOpen: (room: Room) => void;
  readonly onJoin?: (room: Room) => void;
}

function Rooms({ title, rooms, onOpen, onJoin }: RoomsProps) {
  if (rooms.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      <ul className="picks">
        {rooms.map((room) => (
          <li key={room.id}>
            <button type="button" onClick={() => onOpen(room)}>
              <RoomMark room={room} />
              <span className="about">
                <b>
                  <bdi>{plainName(room.name)}</bdi>
                </b>
                <small>
                  {t("room.members", { count: room.memberCount })}
                  {room.topic !== "" && " · "}
                  {room.topic !== "" && <bdi>{plainName(room.topic)}</bdi>}
                </small>
              </span>
            </button>
            {onJoin && (
              <Button
                label={t("directory.join")}
                aria-label={t("directory.joinNamed", { room: plainName(room.name) })}
                onClick={() => onJoin(room)}
              />
            )}
          </li>
        ))}
      </ul>
    </>
  );
}

export function Joinable({ room, onJoin }: { readonly room: Room; readonly onJoin: () => void }) {
  return (
    <li>
      <button type="button" onClick={onJoin}>
        <RoomMark room={room} />
        <bdi>{plainName(room.name)}</bdi>
        <small>{t("room.members", { count: room.memberCount })}</small>
        <span className="action">{t("directory.join")}</span>
      </button>
    </li>
  );
}
