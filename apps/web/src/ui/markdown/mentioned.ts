// Whom a message's @names stand for. Only those count whom the servers notified.
import type { Account, Message, People } from "@parley/client/browser";
import { beginsWithName, foldName, whoIs } from "@parley/protocol/text";
import { useEffect, useSyncExternalStore } from "react";
import { useChat } from "../chat-context.ts";

type Mentioning = Pick<Message, "mentions">;

export interface Mention {
  /** Undefined for a word that means the whole room. */
  readonly person: Account | undefined;
  /** Of the part of the text that it stands for, with the sign. */
  readonly length: number;
}

/** The mention that `text` begins with. `word` follows its sign. */
export function mentionAt(
  people: People,
  { mentions }: Mentioning,
  text: string,
  word: string,
): Mention | undefined {
  const ids = new Map(mentions.map((id) => [foldName(people.usernameOf(id)), id]));
  const { key, person } = whoIs(word, (name) => people.accountOf(ids.get(name) ?? 0)) ?? {};
  if (key === undefined) return undefined;
  // Folding can change a name's length.
  let length = word.length;
  while (length > 1 && foldName(word.slice(0, length)) !== key) length -= 1;
  // The display name takes its place. Whoever typed that out must not see it twice.
  if (person && beginsWithName(text.slice(1), person.displayName))
    length = Math.max(length, person.displayName.length);
  return { person, length: 1 + length };
}

/** Looks up the mentioned people, and renders again when more is known of them. */
export function useMentioned({ mentions }: Mentioning): People {
  const { people } = useChat();
  const names = useSyncExternalStore(people.subscribe, () =>
    mentions.map((id) => people.usernameOf(id) + people.nameOf(id)).join(),
  );
  // biome-ignore lint/correctness/useExhaustiveDependencies: a resync forgets the names
  useEffect(() => {
    for (const id of mentions) void people.lookUp(id);
  }, [people, mentions, names]);
  return people;
}
