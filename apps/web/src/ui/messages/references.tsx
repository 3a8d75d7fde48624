// Turns @names and #rooms in a message into links.
import type { Message, Room } from "@parley/client/browser";
import {
  createElement,
  Fragment,
  type MouseEvent,
  type ReactNode,
  useEffect,
  useSyncExternalStore,
} from "react";
import type { Chat } from "../../chat/chat.ts";
import { useChat } from "../common/chat-context.ts";
import { plainName } from "../common/format.ts";
import { useLoaded, useStore } from "../common/hooks.ts";
import { useOpenDialog } from "../common/open-dialog.ts";
import { linkTo } from "../common/route.ts";
import { publicRooms } from "../rooms/public-rooms.ts";
import { PersonLink } from "./author.tsx";
import { foldName, RoomNames } from "./room-names.ts";

/** Neither counts inside a word. For @, this is the servers' rule. */
const START = /(?<![\p{L}\p{M}\p{N}._-])(?=@)|(?<![\p{LC}\p{N}&/#])(?=#[^\s#])/u;
const USERNAME = /^@[\p{L}\p{M}\p{N}._-]{1,128}/u;
const REFERENCES_MAX = 200;
const FRESH_MS = 60_000;

export function withReferences(text: string, message: Message): ReactNode {
  return text.split(START).map((piece, at) => {
    const Reference = piece[0] === "@" ? Mention : piece[0] === "#" && RoomLink;
    if (!Reference || at >= REFERENCES_MAX) return piece;
    // biome-ignore lint/suspicious/noArrayIndexKey: pieces never move
    return <Reference key={at} text={piece} message={message} />;
  });
}

const known = new WeakMap<Chat, { names: RoomNames; answers: Map<string, Promise<unknown>> }>();

function knownTo(chat: Chat) {
  const state = known.get(chat) ?? { names: new RoomNames(chat.scope), answers: new Map() };
  known.set(chat, state);
  return state;
}

/** Rows come and go while scrolling, so they share their requests. */
function shared<Answer>(chat: Chat, key: string, ask: () => Promise<Answer>): Promise<Answer> {
  const { answers } = knownTo(chat);
  if (!answers.has(key)) {
    answers.set(key, ask());
    setTimeout(() => answers.delete(key), FRESH_MS);
  }
  return answers.get(key);
}

/** Notes the rooms' names before anyone changes them. */
export function useRoomNames(): void {
  const chat = useChat();
  useEffect(() => {
    const seen = new WeakSet<Room>();
    const learn = () => {
      const changed = chat.sync.rooms.getSnapshot().rooms.filter((room) => !seen.has(room));
      for (const room of changed) seen.add(room);
      knownTo(chat).names.learn(changed);
    };
    learn();
    return chat.sync.rooms.subscribe(learn);
  }, [chat]);
}

interface ReferenceProps {
  /** From the @ or # up to the next one. */
  readonly text: string;
  readonly message: Message;
}

/** In the order of `mentions`. People who left, or are in a very large room, are looked up. */
function useMentioned({ roomId, mentions }: Message): readonly string[] {
  const chat = useChat();
  const { people, client } = chat;
  const members = useSyncExternalStore(people.subscribe, () => people.of(roomId));
  const lookUp = async (accountId: number) => {
    if (members.length === 0 || people.usernameOf(accountId) !== "") return "";
    const ask = () => client.call("getAccount", { accountId });
    return (await shared(chat, `@${accountId}`, ask)).account?.username;
  };
  const { value } = useLoaded(() => Promise.all(mentions.map(lookUp)), members);
  return mentions.map((id, at) => people.usernameOf(id) || value?.[at] || "");
}

/** Marks only those whom the servers notified. */
function Mention({ text, message }: ReferenceProps) {
  const usernames = useMentioned(message);
  // A final dot or dash may belong to the sentence.
  for (let word = USERNAME.exec(text)?.[0] ?? ""; word.length > 1; word = word.slice(0, -1)) {
    const name = foldName(word.slice(1));
    const accountId = message.mentions[usernames.map(foldName).indexOf(name)];
    const mark = accountId ? (
      <PersonLink className="mentioned" title={word} accountId={accountId} username={word.slice(1)}>
        @
      </PersonLink>
    ) : (
      name === "room" && message.mentionsRoom && <span className="mentioned">{word}</span>
    );
    if (mark) return createElement(Fragment, null, mark, text.slice(word.length));
    if (!/[._-]$/.test(word)) break;
  }
  return text;
}

/** Shows the room's current name. A room that the user is not in opens in the directory. */
function RoomLink({ text, message }: ReferenceProps) {
  const chat = useChat();
  const open = useOpenDialog();
  const { names } = knownTo(chat);
  const own = useStore(chat.sync.rooms).rooms;
  // Where the name ends is not known yet. Asking by its initial keeps the requests few.
  const [initial] = foldName(text.slice(1, 9));
  const ask = async () => {
    const rooms = await publicRooms(chat.client, `${initial}*`);
    names.learn(rooms);
    return rooms;
  };
  const { value: others = [] } = useLoaded(() => shared(chat, `#${initial}`, ask), initial);
  const found = names.find(text.slice(1), [...own, ...others], message.sentAtMs);
  if (found === undefined) return text;
  const { room, end } = found;
  const onClick = (event: MouseEvent) => {
    event.preventDefault();
    open("directory", room.name);
  };
  return (
    <>
      <a className="room-link" {...linkTo(room.id)} {...(!own.includes(room) && { onClick })}>
        #<bdi>{plainName(room.name)}</bdi>
      </a>
      {text.slice(1 + end)}
    </>
  );
}
