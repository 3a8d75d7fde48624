import type { Chat } from "./chat.ts";

/**
 * Declares a feature's state. The returned function gives each chat its own, which is created at
 * the first call and closed with the chat.
 */
export function perChat<State extends { close(): void }>(create: (chat: Chat) => State) {
  const states = new WeakMap<Chat, State>();
  return (chat: Chat): State => {
    const state = states.get(chat) ?? chat.own(create(chat));
    states.set(chat, state);
    return state;
  };
}
