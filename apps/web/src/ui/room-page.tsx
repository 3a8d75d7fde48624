// One room: its name, what was said, and where one writes.
import type { Message, Room } from "@parley/client/browser";
import {
  Suspense,
  useCallback,
  useEffect,
  useMemo,
  useRef,
  useState,
  useSyncExternalStore,
} from "react";
import { PAGE } from "../chat/timeline.ts";
import { t } from "../text/t.ts";
import { Boundary, WentWrong } from "./boundary.tsx";
import { serverNowMs, useChat, usePresent, useSubject } from "./chat-context.ts";
import { Composer } from "./composer.tsx";
import { EmptyRoom } from "./empty-room.tsx";
import { isDirect, plainName, presenceText, roomName } from "./format.ts";
import { Icon, IconButton } from "./icon.tsx";
import { EmojiDialog, SelectionBar, ThreadPanel } from "./lazy-parts.ts";
import { isRoomAdmin, serverActs } from "./message-acts.ts";
import { MessageList } from "./message-list.tsx";
import type { MessageActs } from "./message-row.tsx";
import { MuteButton } from "./mute-button.tsx";
import { ProblemLine } from "./problem-line.tsx";
import { RoomMark } from "./room-mark.tsx";
import { correct, goTo } from "./route.ts";
import { extended, NOTHING_SELECTED, type Selection, stillSelected, toggled } from "./selection.ts";
import type { Dialog } from "./shell.tsx";
import { ThreadNews } from "./thread-news.tsx";
import { TypingLine } from "./typing-line.tsx";

interface RoomPageProps {
  readonly room: Room;
  /** The message that the address points at; 0 = none. */
  readonly seq: number;
  /** The message whose thread is open; 0 = none. Then `seq` is one of its replies. */
  readonly thread: number;
  readonly onDialog: (dialog: Dialog) => void;
}

export function RoomPage({ room, seq: addressed, thread, onDialog }: RoomPageProps) {
  const chat = useChat();
  const timeline = useMemo(() => chat.timeline(room.id), [chat, room.id]);
  const view = useSyncExternalStore(timeline.subscribe, timeline.getSnapshot);
  const [{ editing, replying }, setSubject] = useSubject(room.id, 0);
  const [sends, setSends] = useState(0);
  /** How often a draft was given to the composer by others. */
  const [rewrites, setRewrites] = useState(0);
  /** The message that is given an emoji out of all. */
  const [reactingTo, setReactingTo] = useState<Message>();
  /** Undefined = nothing is being chosen. */
  const [selection, setSelection] = useState<Selection>();
  const stopSelecting = useCallback(() => setSelection(undefined), []);
  const [problem, setProblem] = useState("");
  // While a thread is open the room stays where it is.
  const stays = useRef(0);
  if (thread === 0) stays.current = addressed;
  const seq = stays.current;
  // As it was when the room was opened: the line does not move while one reads.
  const [unreadFrom] = useState(room.unreadCount > 0 ? room.readSeq + 1 : 0);
  // Who opens a room comes back to what was marked in it; the line stays when the mark goes.
  const [markedSeq, setMarkedSeq] = useState(room.markedSeq);
  if (room.markedSeq > 0 && room.markedSeq !== markedSeq) setMarkedSeq(room.markedSeq);
  // biome-ignore lint/correctness/useExhaustiveDependencies: what is marked from then on is for the next time
  useEffect(() => chat.unmark(room), [chat, room.id]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: another number of members is another list
  useEffect(() => chat.people.load(room.id), [chat, room.id, room.memberCount]);
  const composer = useRef<HTMLTextAreaElement>(null);
  const [firstNew] = useState(markedSeq > 0 ? markedSeq : unreadFrom);
  /** What is new begins above the newest page, and is being loaded. */
  const [isOpening, setIsOpening] = useState(
    seq === 0 && firstNew > 0 && (view.loaded || room.lastSeq - firstNew >= PAGE),
  );
  useEffect(() => {
    if (seq > 0) void timeline.show(seq);
    else if (!isOpening) timeline.open();
    else void timeline.show(firstNew).then(() => setIsOpening(false));
  }, [timeline, seq, isOpening, firstNew]);
  // The address of a reply that does not say so, such as one that somebody has typed.
  const isReplyOf =
    thread === 0 && seq > 0
      ? (view.messages.find((message) => message.seq === seq)?.threadRootSeq ?? 0)
      : 0;
  useEffect(() => {
    if (isReplyOf > 0) correct({ roomId: room.id, seq, thread: isReplyOf });
  }, [room.id, seq, isReplyOf]);
  const closeThread = useCallback(() => {
    goTo(room.id);
    composer.current?.focus();
  }, [room.id]);
  const name = roomName(room, chat.accountId);
  const peer = usePresent(room.peer);
  const seen =
    peer === undefined || peer.id === chat.accountId ? "" : presenceText(peer, serverNowMs(chat));
  const editLast = () => {
    const last = view.messages.findLast(
      ({ authorId, deleted, threadRootSeq }) =>
        authorId === chat.accountId && !deleted && threadRootSeq === 0,
    );
    if (last !== undefined) setSubject({ editing: last });
  };
  const isAdmin = isRoomAdmin(room);
  const mayPin = isDirect(room) || isAdmin;
  const { accountId } = chat;
  const maySelect = useCallback(
    (message: Message) => !message.deleted && (isAdmin || message.authorId === accountId),
    [isAdmin, accountId],
  );
  const acts = useMemo<MessageActs>(
    () => ({
      ...serverActs(chat, room.id, mayPin, setProblem),
      edit: (editing) => setSubject({ editing }),
      rewritten: (item) => {
        const { messages } = timeline.getSnapshot();
        setSubject({ replying: messages.find(({ seq }) => seq === item.replyToSeq) });
        setRewrites((count) => count + 1);
      },
      reply: (replying) => {
        setSubject({ replying });
        composer.current?.focus();
      },
      pickReaction: setReactingTo,
      openThread: ({ seq: root }) => goTo(room.id, 0, root),
      search: () => onDialog("search-here"),
      maySelect,
      mayRemove: maySelect,
      select: ({ seq: chosen }, isRange) =>
        setSelection((before = NOTHING_SELECTED) => {
          if (!isRange) return toggled(before, chosen);
          const { messages } = timeline.getSnapshot();
          return extended(
            before,
            messages
              .filter((message) => message.threadRootSeq === 0 && maySelect(message))
              .map((message) => message.seq),
            chosen,
          );
        }),
    }),
    [chat, room.id, mayPin, maySelect, timeline, onDialog, setSubject],
  );
  return (
    <div className="room-and-thread" data-thread={thread > 0}>
      <section className="room-page" aria-label={name}>
        <header>
          <IconButton icon="back" label={t("room.back")} className="back" onClick={() => goTo(0)} />
          <h1>
            <RoomMark room={room} />
            <bdi>{name}</bdi>
          </h1>
          <p className="topic" title={room.topic === "" ? undefined : plainTopic(room.topic)}>
            <bdi>{isDirect(room) ? seen : plainTopic(room.topic)}</bdi>
          </p>
          <MuteButton room={room} onProblem={setProblem} />
          <IconButton
            icon="search"
            label={t("room.search")}
            title={t("room.searchHere")}
            onClick={() => onDialog("search-here")}
          />
          <IconButton icon="pin" label={t("room.pins")} onClick={() => onDialog("pins")} />
          <IconButton
            icon="help"
            label={t("room.shortcuts")}
            className="for-keyboards"
            onClick={() => onDialog("shortcuts")}
          />
          {!isDirect(room) && (
            <button
              type="button"
              className="icon-button members"
              aria-label={t("room.members", { count: room.memberCount })}
              title={t("room.membersHint")}
              onClick={() => onDialog("members")}
            >
              <Icon name="people" /> {room.memberCount}
            </button>
          )}
        </header>
        <MessageList
          key={`${room.id}`}
          room={room}
          source={timeline}
          view={view}
          unreadFrom={unreadFrom}
          markedSeq={markedSeq}
          isOpening={isOpening}
          target={seq}
          sends={sends}
          isSelected={(message) =>
            selection !== undefined && maySelect(message)
              ? selection.seqs.has(message.seq)
              : undefined
          }
          acts={acts}
          empty={<EmptyRoom room={room} onInvite={() => onDialog("members")} />}
        >
          <ThreadNews room={room} openThread={thread} />
        </MessageList>
        <TypingLine roomId={room.id} />
        {selection !== undefined && (
          <Suspense fallback={null}>
            <SelectionBar
              roomId={room.id}
              seqs={stillSelected(selection, view.messages)}
              onDone={stopSelecting}
            />
          </Suspense>
        )}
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
        <Composer
          key={editing === undefined ? `new:${rewrites}` : `edit:${editing.seq}`}
          ref={composer}
          room={room}
          name={name}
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
      </section>
      {thread > 0 && (
        <Boundary
          key={thread}
          instead={(again) => (
            <WentWrong onAgain={again}>
              <button type="button" className="quiet" onClick={closeThread}>
                {t("room.closeThread")}
              </button>
            </WentWrong>
          )}
        >
          <Suspense fallback={null}>
            <ThreadPanel room={room} rootSeq={thread} seq={addressed} onClose={closeThread} />
          </Suspense>
        </Boundary>
      )}
    </div>
  );
}

function plainTopic(topic: string): string {
  return topic === "" ? "" : plainName(topic);
}
