import { useChat } from "../common/chat-context.ts";
import { useWhileTyping } from "../common/while-typing.ts";

const FOUND_MAX = 12;
const DEADLINE_MS = 1_000;

/** Keeps a typed `*` from matching many characters. */
export function plainPattern(text: string): string {
  return text.trim().replace(/[*?]/g, "?");
}

/** People whose usernames start with `text`. They are only suggestions, so errors find no one. */
export function usePeopleNamed(text: string) {
  const { client } = useChat();
  const { value: people = [], whenFound } = useWhileTyping(text, async (signal) => {
    if (plainPattern(text) === "") return [];
    const request = { pattern: `${plainPattern(text)}*`, pageSize: FOUND_MAX };
    const options = { signal, deadlineMs: DEADLINE_MS };
    return (await client.call("listAccounts", request, options)).accounts;
  });
  return { people, whenFound };
}
