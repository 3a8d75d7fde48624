// Picks one person for a direct message, or several for a group.
import { type Account, LIMITS, othersIn } from "@parley/client/browser";
import { useRef, useState } from "react";
import { t } from "../../text/t.ts";
import { useChat, useRooms } from "../common/chat-context.ts";
import { personName } from "../common/format.ts";
import { useAction } from "../common/hooks.ts";
import { Icon } from "../common/icon.tsx";
import { Combobox, Listbox, useListbox } from "../common/listbox.tsx";
import { Modal } from "../common/modal.tsx";
import { Alert, PrimaryButton } from "../common/parts.tsx";
import { enterRoom, useRoute } from "../common/route.ts";
import type { DialogProps } from "../shell/dialogs.tsx";
import { Face } from "./avatar.tsx";
import { usePeopleNamed } from "./find-people.ts";
import { Person } from "./person.tsx";

const SUGGESTED_MAX = 6;

function useCandidates(text: string, chosen: readonly Account[]) {
  const { people, accountId } = useChat();
  const named = usePeopleNamed(text, chosen.length);
  const peers = useRooms().rooms.flatMap(othersIn);
  const near = new Map([...peers, ...people.of(useRoute().roomId)].map((one) => [one.id, one]));
  const isOffered = ({ id, deleted, deactivated }: Account) =>
    id !== accountId && !deleted && !deactivated && !chosen.some((one) => one.id === id);
  return {
    all: (text === "" ? [...near.values()] : named.people)
      .filter(isOffered)
      .slice(0, SUGGESTED_MAX),
    first: async () => (await named.whenFound())?.find(isOffered),
  };
}

export function NewMessage({ text: typed, onClose }: DialogProps) {
  const { client } = useChat();
  const { run, problem } = useAction();
  const [text, setText] = useState(typed);
  const [chosen, setChosen] = useState<readonly Account[]>([]);
  const field = useRef<HTMLInputElement>(null);
  const count = LIMITS.groupMembersMax - 1 - chosen.length;
  const candidates = useCandidates(text, chosen);
  const list = useListbox(count > 0 ? candidates.all : [], -1);
  // With nothing typed or highlighted, Enter starts the conversation.
  const type = (next: string) => {
    setText(next);
    list.reset(next === "" ? -1 : 0);
  };
  const choose = (next: readonly Account[]) => {
    setChosen(next);
    type("");
    field.current?.focus();
  };
  const add = (one: Account | undefined) => one && count > 0 && choose([...chosen, one]);
  const usernames = chosen.map(({ username }) => username);
  const open = () =>
    usernames.length > 1
      ? client.call("openGroup", { usernames })
      : client.call("openDirect", { username: usernames.join() });
  const start = () => chosen.length > 0 && run(() => enterRoom(open(), onClose));
  const enter = async () =>
    list.active || text !== "" ? add(list.active ?? (await candidates.first())) : start();
  return (
    <Modal title={t("group.new")} onClose={onClose}>
      <Chosen people={chosen} onChange={choose} />
      <Combobox
        ref={field}
        list={list}
        aria-label={t("members.invite")}
        placeholder={t("members.invite")}
        autoCapitalize="none"
        value={text}
        onChange={({ target }) => type(target.value)}
        onEnter={enter}
      />
      <div className="line">
        <small className="spacer" role="status">
          {count > 0 ? t("group.left", { count }) : t("group.full", { most: chosen.length + 1 })}
        </small>
        <PrimaryButton label={t("group.start")} disabled={chosen.length === 0} onClick={start} />
      </div>
      <Alert text={problem} />
      {text !== "" && candidates.all.length === 0 && (
        <p className="empty">{t("directory.nobody")}</p>
      )}
      <Listbox list={list} className="picks" label={t("directory.people")} onPick={add}>
        {(account) => <Person account={account} />}
      </Listbox>
    </Modal>
  );
}

interface ChosenProps {
  readonly people: readonly Account[];
  readonly onChange: (people: readonly Account[]) => void;
}

function Chosen({ people, onChange }: ChosenProps) {
  return (
    <div className="row-buttons chips">
      {people.map((one, at) => (
        <button key={one.id} type="button" onClick={() => onChange(people.toSpliced(at, 1))}>
          <span className="sr-only">{t("members.remove")}</span> <Face account={one} />{" "}
          <bdi>{personName(one)}</bdi> <Icon name="close" />
        </button>
      ))}
    </div>
  );
}
