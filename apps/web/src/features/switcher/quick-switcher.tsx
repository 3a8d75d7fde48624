import type { Account, Room } from "@parley/client/browser";
import { type ReactNode, useState } from "react";
import { usePeopleNamed } from "../../core/people/find-people.ts";
import { DirectoryDialog } from "../../core/rooms/dialogs.ts";
import { Match, matches } from "../../core/rooms/matches.tsx";
import { useChat, useRooms } from "../../ui/chat-context.ts";
import { useAction } from "../../ui/hooks.ts";
import { Combobox, Listbox, useListbox } from "../../ui/listbox.tsx";
import { type Closable, Modal } from "../../ui/modal.tsx";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { Alert, Button } from "../../ui/parts.tsx";
import { enterRoom, goTo } from "../../ui/route.ts";
import { t } from "./texts.ts";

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
    if (one === undefined) open(DirectoryDialog, { text });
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
      <Button label={t("switcher.find")} onClick={() => open(DirectoryDialog, { text })} />
    </Modal>
  );
}
