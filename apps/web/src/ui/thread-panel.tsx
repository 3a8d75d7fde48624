// A thread beside its room: the message that it is about, the replies, and where one writes. On a phone it takes the room's place.
import { followedThread, type Message, type Room } from "@parley/client/browser";
import {
  type KeyboardEvent,
  Suspense,
  useEffect,
  useMemo,
  useRef,
  useState,
  useSyncExternalStore,
} from "react";
import { t } from "../text/dialogs.ts";
import { sayProblem } from "../text/problem-text.ts";
import { useChat, useSubject } from "./chat-context.ts";
import { Composer } from "./composer.tsx";
import { isDirect, roomName } from "./format.ts";
import { IconButton } from "./icon.tsx";
import { EmojiDialog } from "./lazy-parts.ts";
import { isRoomAdmin, serverActs } from "./message-acts.ts";
import { MessageList } from "./message-list.tsx";
import type { MessageActs } from "./message-row.tsx";
import { ProblemLine } from "./problem-line.tsx";

interface ThreadPanelProps {
  readonly room: Room;
  /** The message that the thread is about. */
  readonly rootSeq: number;
  /** The reply that the address points at; 0 = none. */
  readonly seq: number;
  readonly onClose: () => void;
}

export function ThreadPanel({ room, rootSeq, seq, onClose }: ThreadPanelProps) {
  const chat = useChat();
  const thread = useMemo(() => chat.thread(room.id, rootSeq), [chat, room.id, rootSeq]);
  const view = useSyncExternalStore(thread.subscribe, thread.getSnapshot);
  const [{ editing, replying }, setSubject] = useSubject(room.id, rootSeq);
  const [sends, setSends] = useState(0);
  /** How often a draft was given to the composer by others. */
  const [rewrites, setRewrites] = useState(0);
  const [reactingTo, setReactingTo] = useState<Message>();
  const [problem, setProblem] = useState("");
  const composer = useRef<HTMLTextAreaElement>(null);
  const place = followedThread(room, rootSeq);
  // As it was when the thread was opened: the line does not move while one reads.
  const [unreadFrom] = useState(
    place !== undefined && place.unreadCount > 0 ? place.readSeq + 1 : 0,
  );
  useEffect(() => void thread.show(seq), [thread, seq]);
  const isAdmin = isRoomAdmin(room);
  const mayPin = isDirect(room) || isAdmin;
  const acts = useMemo<MessageActs>(
    () => ({
      ...serverActs(chat, room.id, mayPin, setProblem),
      edit: (editing) => setSubject({ editing }),
      rewritten: (item) => {
        const { messages } = thread.getSnapshot();
        setSubject({ replying: messages.find(({ seq }) => seq === item.replyToSeq) });
        setRewrites((count) => count + 1);
      },
      reply: (replying) => {
        setSubject({ replying });
        composer.current?.focus();
      },
      pickReaction: setReactingTo,
      openThread: undefined,
      search: undefined,
      markUnread: undefined,
      maySelect: () => false,
      mayRemove: ({ authorId }) => isAdmin || authorId === chat.accountId,
      select: () => {},
    }),
    [chat, room.id, isAdmin, mayPin, thread, setSubject],
  );
  const toggleFollow = () => {
    const request = { roomId: room.id, seq: rootSeq, follow: place === undefined };
    chat.client
      .call("followThread", request)
      .catch((cause: unknown) => sayProblem(cause, setProblem));
  };
  const editLast = () => {
    const last = view.messages.findLast(
      ({ authorId, deleted }) => authorId === chat.accountId && !deleted,
    );
    if (last !== undefined) setSubject({ editing: last });
  };
  const onKey = (event: KeyboardEvent) => {
    if (event.key !== "Escape" || event.defaultPrevented || reactingTo !== undefined) return;
    event.preventDefault();
    onClose();
  };
  const isOver = view.loaded && (thread.root?.deleted ?? false);
  const name = roomName(room, chat.accountId);
  return (
    <aside
      className="thread-panel"
      aria-label={t("thread.label", { room: name })}
      onKeyDown={onKey}
    >
      <header>
        {/* On a phone it is all that there is. */}
        <h1>{t("thread.title")}</h1>
        {(place !== undefined || !isOver) && (
          <button
            type="button"
            className="quiet"
            aria-pressed={place !== undefined}
            title={t("thread.followHint")}
            onClick={toggleFollow}
          >
            {t(place === undefined ? "thread.follow" : "thread.following")}
          </button>
        )}
        <IconButton icon="close" label={t("room.closeThread")} onClick={onClose} />
      </header>
      <MessageList
        room={room}
        threadRootSeq={rootSeq}
        source={thread}
        view={view}
        unreadFrom={unreadFrom}
        markedSeq={0}
        isOpening={false}
        target={seq}
        sends={sends}
        isSelected={() => undefined}
        acts={acts}
      />
      {reactingTo !== undefined && (
        <Suspense fallback={null}>
          <EmojiDialog
            title={t("message.emoji")}
            onPick={(emoji) => {
              setReactingTo(undefined);
              acts.react(reactingTo, emoji, true);
            }}
            onClose={() => setReactingTo(undefined)}
          />
        </Suspense>
      )}
      <ProblemLine problem={problem} onSeen={() => setProblem("")} />
      {isOver ? (
        <p className="empty">{t("thread.over")}</p>
      ) : (
        <Composer
          key={editing === undefined ? `new:${rewrites}` : `edit:${editing.seq}`}
          ref={composer}
          room={room}
          threadRootSeq={rootSeq}
          name={t("composer.thread")}
          editing={editing}
          replying={replying}
          onNoReply={() => setSubject({})}
          onDone={() => setSubject({})}
          onEditLast={editLast}
          onSent={() => {
            setSubject({});
            setSends(sends + 1);
          }}
        />
      )}
    </aside>
  );
}
