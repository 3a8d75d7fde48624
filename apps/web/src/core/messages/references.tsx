// Turns @names and #rooms in a message into links.
import type { Message, Room } from "@parley/client/browser";
import {
  createElement,
  Fragment,
  type MouseEvent,
  type ReactNode,
  useSyncExternalStore,
} from "react";
import type { Chat } from "../../chat/chat.ts";
import { useChat, useHealth } from "../../ui/chat-context.ts";
import { plainName } from "../../ui/format.ts";
import { useLoaded, useStore } from "../../ui/hooks.ts";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { linkTo } from "../../ui/route.ts";
import { PersonLink } from "../people/author.tsx";
import { DirectoryDialog } from "../rooms/dialogs.ts";
import { publicRooms } from "../rooms/public-rooms.ts";
import { findRoom, foldName } from "./room-names.ts";

/** Neither counts inside a word. For @, this is the servers' rule. */
const START = /(?<![\p{L}\p{M}\p{N}._-])(?=@)|(?<![\p{LC}\p{N}&/#])(?=#[^\s#])/u;
const USERNAME = /^@[\p{L}\p{M}\p{N}._-]{1,128}/u;
const REFERENCES_MAX = 200;
const DIRECTORY_PAUSE_MS = 5_000;
const FRESH_MS = 60_000;

/** Renders the message's pieces of prose, in their order. Further references stay text (P11). */
export function referencesIn(message: Message): (text: string) => ReactNode {
  let left = REFERENCES_MAX;
  return (text) =>
    text.split(START).map((piece, at) => {
      const Reference = piece[0] === "@" ? Mention : piece[0] === "#" && RoomLink;
      if (!Reference || left-- <= 0) return piece;
      // biome-ignore lint/suspicious/noArrayIndexKey: pieces never move
      return <Reference key={at} text={piece} message={message} />;
    });
}

interface Directory {
  /** When it is fetched, by `performance.now()`. */
  readonly atMs: number;
  readonly rooms: Promise<readonly Room[]>;
  /** What the client had seen by then. */
  revision: number;
}

const directories = new WeakMap<Chat, Directory>();

/** The public rooms as of `revision` or later, because a message may announce a new one. */
function directory(chat: Chat, revision: number): Promise<readonly Room[]> {
  const nowMs = performance.now();
  const last = directories.get(chat);
  if (last && last.revision >= revision && nowMs < last.atMs + FRESH_MS) return last.rooms;
  const atMs = Math.max(nowMs, last ? last.atMs + DIRECTORY_PAUSE_MS : 0);
  const rooms = new Promise((resolve) => setTimeout(resolve, atMs - nowMs)).then(() => {
    next.revision = chat.client.state.revision;
    return publicRooms(chat.client);
  });
  const next: Directory = { atMs, rooms, revision: Number.POSITIVE_INFINITY };
  directories.set(chat, next);
  rooms.catch(() => directories.delete(chat));
  return rooms;
}

interface ReferenceProps {
  /** From the @ or # up to the next one. */
  readonly text: string;
  readonly message: Message;
}

/** In the order of `mentions`. People who left, or are in a very large room, are looked up. */
function useMentioned({ roomId, mentions }: Message): readonly string[] {
  const { people } = useChat();
  const members = useSyncExternalStore(people.subscribe, () => people.of(roomId));
  const lookUp = async () =>
    members.length > 0 && Promise.all(mentions.map((id) => people.lookUp(id)));
  useLoaded(lookUp, members);
  return mentions.map((id) => people.usernameOf(id));
}

/** Marks only those whom the servers notified. */
function Mention({ text, message }: ReferenceProps) {
  const names = useMentioned(message).map(foldName);
  let word = USERNAME.exec(text)?.[0] ?? "";
  // A final dot or dash may belong to the sentence.
  for (let name = foldName(word.slice(1)); name !== ""; name = name.slice(0, -1)) {
    const accountId = message.mentions[names.indexOf(name)];
    const mark = accountId ? (
      <PersonLink className="mentioned" title={word} accountId={accountId} username={word.slice(1)}>
        @
      </PersonLink>
    ) : (
      name === "room" && message.mentionsRoom && <span className="mentioned">{word}</span>
    );
    if (mark) return createElement(Fragment, null, mark, text.slice(word.length));
    if (!/[._-]$/.test(word)) break;
    word = word.slice(0, -1);
  }
  return text;
}

/** Shows the room's current name. A room that the user is not in opens in the directory. */
function RoomLink({ text, message }: ReferenceProps) {
  const chat = useChat();
  const open = useOpenDialog();
  const own = useStore(chat.sync.rooms).rooms;
  const key = useHealth().kind + message.version;
  const { value: others = [] } = useLoaded(() => directory(chat, message.revision), key);
  const found = findRoom(text.slice(1), [own, others], message.sentAtMs);
  if (found === undefined) return text;
  const room = own.find(({ id }) => id === found.room.id) ?? found.room;
  const onClick = (event: MouseEvent) => {
    event.preventDefault();
    open(DirectoryDialog, { text: room.name });
  };
  return (
    <>
      <a className="room-link" {...linkTo(room.id)} {...(!own.includes(room) && { onClick })}>
        #<bdi>{plainName(room.name)}</bdi>
      </a>
      {text.slice(1 + found.end)}
    </>
  );
}
