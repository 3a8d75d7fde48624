// The fields for people and for rooms.

import type { Account, Room } from "@parley/client/browser";
import { nameIncludes } from "@parley/protocol/text";
import { Face } from "../../../core/people/avatar.tsx";
import { useChat } from "../../../ui/chat-context.ts";
import { folded, personName, plainName } from "../../../ui/format.ts";
import { type Option, Picker } from "../../../ui/picker.tsx";
import { t } from "./texts.ts";

const FOUND_MAX = 20;

/** Its value is the username. */
function personOption(account: Account, email = ""): Option {
  const hint = plainName([`@${account.username}`, email].filter(Boolean).join(" · "));
  return {
    value: account.username,
    label: personName(account),
    hint,
    face: <Face account={account} />,
  };
}

/** Its value is the id. */
function roomOption({ id, name }: Pick<Room, "id" | "name">): Option {
  return { value: `${id}`, label: `#${plainName(name)}` };
}

interface PeoplePickerProps {
  readonly initial?: readonly Account[];
  readonly hasGroups?: boolean;
  readonly label?: string;
  /** Of the form's field. */
  readonly name?: string;
}

export function PeoplePicker({ initial = [], hasGroups = false, ...field }: PeoplePickerProps) {
  const { client } = useChat();
  const find = async (text: string): Promise<Option[]> => {
    const { people } = await client.call("listPeople", { text, pageSize: FOUND_MAX });
    const { groups = [] } = hasGroups ? await client.call("listUserGroups") : {};
    const named = groups.filter(({ name }) => nameIncludes(name, text));
    const isExact = ({ value }: Option) => Number(folded(value) === folded(text));
    return [
      ...named.map(({ name, memberCount: count }) => ({
        value: name,
        label: `@${name}`,
        hint: t("room.members", { count }),
      })),
      ...people.flatMap(({ account, email }) => (account ? personOption(account, email) : [])),
    ].sort((one, other) => isExact(other) - isExact(one));
  };
  const label = t(hasGroups ? "halls.names" : "console.people");
  return (
    <Picker
      label={label}
      name="people"
      {...field}
      initial={initial.map((one) => personOption(one))}
      find={find}
    />
  );
}

interface RoomPickerProps {
  readonly label: string;
  readonly hint: string;
  readonly initial?: readonly Pick<Room, "id" | "name">[];
}

/** The form's field `rooms`. Admins see only public rooms. */
export function RoomPicker({ initial = [], ...texts }: RoomPickerProps) {
  const { client } = useChat();
  const find = async (text: string) => {
    const { rooms } = await client.call("listPublicRooms", { text, pageSize: FOUND_MAX });
    return rooms.filter(({ archived }) => !archived).map(roomOption);
  };
  return <Picker {...texts} name="rooms" initial={initial.map(roomOption)} find={find} />;
}
