// Whom `@` offers. The members that the page knows come at once, and the servers add the rest.
import { type Account, LIMITS } from "@parley/client/browser";
import { ROOM_WORDS } from "@parley/protocol/text";
import { useSyncExternalStore } from "react";
import { useChat } from "../../ui/chat-context.ts";
import { isRoomAdmin, personName, plainName } from "../../ui/format.ts";
import { Icon } from "../../ui/icon.tsx";
import { useWhileTyping } from "../../ui/while-typing.ts";
import { Avatar } from "../people/avatar.tsx";
import { usePeopleNamed } from "../people/find-people.ts";
import type { Offer } from "./suggest.ts";
import { t } from "./texts.ts";

const DEADLINE = { deadlineMs: 2_000 };

function offerOf(person: Account, isOutside: boolean): Offer {
  const name = personName(person);
  const word = `@${person.username}`;
  const hint = isOutside ? t("composer.outsider", { name: plainName(word) }) : plainName(word);
  return { word, name, label: `@${name}`, sign: <Avatar id={person.id} name={name} />, hint };
}

/** `typed` is undefined unless a name is being typed. A command may name anybody. */
export function usePeopleOffers(roomId: number, typed: string | undefined, isCommand: boolean) {
  const { client, people, sync } = useChat();
  const known = useSyncExternalStore(people.subscribe, () => people.of(roomId));
  const anybody = usePeopleNamed((isCommand && typed) || "").people;
  const text = (!isCommand && typed) || "";
  const { value: found } = useWhileTyping(text, async (signal) =>
    text
      ? await client.call("suggestPeople", { roomId, text }, { signal, ...DEADLINE })
      : undefined,
  );
  if (typed === undefined) return [];
  const { members = [], outsiders = [], userGroups = [] } = found ?? {};
  const byId = new Map(
    [...known, ...members, ...anybody, ...outsiders].map((one) => [one.id, one]),
  );
  const offers = [...byId.values()]
    .filter(({ deactivated }) => !deactivated)
    .map((one) => offerOf(one, outsiders.includes(one)));
  if (isCommand) return offers;
  const room = sync.rooms.getSnapshot().rooms.find(({ id }) => id === roomId);
  const isRefused = room && room.memberCount > LIMITS.roomMentionMembersMax && !isRoomAdmin(room);
  const hint = t(isRefused ? "composer.everyoneRefused" : "composer.everyone");
  // Until a letter is typed, one word for the room is enough.
  const words = ROOM_WORDS.slice(0, typed === "" ? 1 : undefined)
    .filter((word) => word.startsWith(typed.toLowerCase()))
    .map((word) => `@${word}`)
    .filter((word) => !offers.some((one) => one.word.toLowerCase() === word));
  const sign = <Icon name="people" />;
  // Those in the room come before the room itself, and that before outsiders.
  const inside = offers.length - outsiders.length;
  const groups = userGroups
    .map((name) => `@${name}`)
    .map((word) => ({ word, name: word, label: word, sign, hint: t("composer.group") }));
  return offers.toSpliced(
    inside,
    0,
    ...groups,
    ...words.map((word) => ({ word, name: word, label: word, sign, hint })),
  );
}
