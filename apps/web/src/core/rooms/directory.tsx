// Public rooms to join, and people to message.
import type { Account, Room } from "@parley/client/browser";
import { useState } from "react";
import { useChat, useShown } from "../../ui/chat-context.ts";
import { Form } from "../../ui/form.tsx";
import { plainName } from "../../ui/format.ts";
import { useAction } from "../../ui/hooks.ts";
import { Modal } from "../../ui/modal.tsx";
import type { DialogProps } from "../../ui/open-dialog.ts";
import { Alert } from "../../ui/parts.tsx";
import { enterRoom } from "../../ui/route.ts";
import { useWhileTyping } from "../../ui/while-typing.ts";
import { plainPattern, useDisplayNameSearch } from "../people/find-people.ts";
import { Person } from "../people/person.tsx";
import { t } from "./later-texts.ts";
import { RoomMark } from "./room-mark.tsx";

const SHOWN_MAX = 50;

export function Directory({ text: initial, onClose }: DialogProps) {
  const { client } = useChat();
  const [text, setText] = useState(initial);
  const { run, problem } = useAction();
  const extend = useDisplayNameSearch();
  const found = useWhileTyping(text, async (signal) => {
    const plain = plainPattern(text);
    const request = { pattern: plain === "" ? "" : `*${plain}*`, pageSize: SHOWN_MAX };
    const [{ rooms }, { accounts }] = await Promise.all([
      client.call("listRooms", { ...request, public: true }, { signal }),
      client.call("listAccounts", request, { signal }),
    ]);
    const active = (await extend(accounts, text.trim())).filter((one) => !one.deactivated);
    return { rooms, accounts: active.slice(0, SHOWN_MAX) };
  });
  const { rooms, accounts } = found.value ?? {};
  useShown(accounts?.map(({ id }) => id) ?? []);
  const join = ({ id: roomId }: Room) =>
    run(() => enterRoom(client.call("joinRoom", { roomId }), onClose));
  const message = ({ username }: Account) =>
    run(() => enterRoom(client.call("openDirect", { username }), onClose));
  const openFirst = async () => {
    const all = text.trim() === "" ? undefined : await found.whenFound();
    if (all?.rooms[0]) await join(all.rooms[0]);
    else if (all?.accounts[0]) await message(all.accounts[0]);
  };
  return (
    <Modal title={t("directory.title")} onClose={onClose} className="wide">
      <Form onSubmit={openFirst}>
        <input
          aria-label={t("directory.name")}
          value={text}
          onChange={(event) => setText(event.target.value)}
          placeholder={t("directory.hint")}
          autoComplete="off"
          data-first-focus
        />
      </Form>
      <Alert text={found.problem || problem} />
      <h3>{t("directory.rooms")}</h3>
      {rooms?.length === 0 && (
        <p className="empty">{t(text === "" ? "directory.noRooms" : "directory.noSuchRooms")}</p>
      )}
      <ul className="picks">
        {rooms?.map((room) => (
          <Joinable key={room.id} room={room} onJoin={() => join(room)} />
        ))}
      </ul>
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
