// One message, and what became of it.
import {
  type Delivery,
  type Message,
  mentionsAccount,
  type OutboxItem,
  type ParleyError,
} from "@parley/client/browser";
import {
  memo,
  type ReactNode,
  Suspense,
  type SyntheticEvent,
  useCallback,
  useEffect,
  useMemo,
  useState,
  useSyncExternalStore,
} from "react";
import { rich } from "../text/rich.ts";
import { t } from "../text/t.ts";
import { Attachments, WaitingFiles } from "./attachments.tsx";
import { Author } from "./author.tsx";
import { Avatar } from "./avatar.tsx";
import { useAuthor, useBlocked, useChat } from "./chat-context.ts";
import { clockTime, fullTime, plainName } from "./format.ts";
import { FailedActs, NotDeleted } from "./lazy-parts.ts";
import { Markdown, wordsOf } from "./markdown.tsx";
import { MessageActions } from "./message-actions.tsx";
import { Reactions } from "./reactions.tsx";
import { goTo, goToMessage, pathOf } from "./route.ts";
import { useProblemText } from "./use-problem-text.ts";

interface MessageRowProps {
  readonly message: Message;
  readonly isGrouped: boolean;
  readonly isTarget: boolean;
  /** What it answers, where that is among the messages that are loaded. */
  readonly quoted: Message | undefined;
  /** Whether it is among the chosen ones; undefined = nothing is being chosen, or not this one. */
  readonly isSelected: boolean | undefined;
  /** What this person has not read of the thread under it. */
  readonly unreadReplies: number;
  readonly acts: MessageActs;
}

export interface MessageActs {
  readonly edit: (message: Message) => void;
  /** One that failed is a draft again: shows it in the field. */
  readonly rewritten: (item: OutboxItem) => void;
  readonly remove: (message: Message) => void;
  /** One's own, and for a room's admins everybody's. */
  readonly mayRemove: (message: Message) => boolean;
  readonly reply: (message: Message) => void;
  /** Pins it, or takes the pin out; undefined = not for this person. */
  readonly pin: ((message: Message) => void) | undefined;
  /** Gives the emoji, or takes it back. */
  readonly react: (message: Message, emoji: string, add: boolean) => void;
  /** Opens the choice of all emoji. */
  readonly pickReaction: (message: Message) => void;
  /** Opens the thread under it; undefined = it stands in one. */
  readonly openThread: ((message: Message) => void) | undefined;
  /** Opens the search of the room; undefined = not from here. */
  readonly search: (() => void) | undefined;
  /** This one and what follows is to be read again. Undefined = not here. */
  readonly markUnread: ((message: Message) => void) | undefined;
  /** Whether it is this person's to choose, which is to delete. */
  readonly maySelect: (message: Message) => boolean;
  /** Chooses it, or not any more; `isRange`: with all from the one before. */
  readonly select: (message: Message, isRange: boolean) => void;
}

function toMessage({ currentTarget }: SyntheticEvent<HTMLElement>): void {
  currentTarget.closest("article")?.focus();
}

export const MessageRow = memo(function MessageRow(props: MessageRowProps) {
  const { message, isGrouped, isTarget, quoted, isSelected, unreadReplies, acts } = props;
  const { accountId } = useChat();
  const author = useAuthor(message);
  const isBlocked = useBlocked().has(message.authorId);
  const [isShown, setIsShown] = useState(false);
  const isOwn = message.authorId === accountId;
  const isForMe = !isOwn && !isBlocked && mentionsAccount(message, accountId);
  const { roomId, seq, threadRootSeq: thread } = message;
  const link = pathOf({ roomId, seq, thread });
  // Who goes through the page with Tab passes by; who has stepped onto the message itself gets to what can be done with it.
  const [hasFocus, setHasFocus] = useState(false);
  const tabIndex = hasFocus ? 0 : -1;
  /** Somebody has been at it, with a pointer or by keyboard. Of all others, what can be done with them would take longer to show than they do. */
  const [isNear, setIsNear] = useState(false);
  const time = (
    <a
      className="time"
      href={link}
      title={fullTime(message.sentAtMs)}
      // Of those that follow each other it is seen when one points at them: who goes by keyboard passes the first only.
      tabIndex={isGrouped ? tabIndex : undefined}
      onClick={(event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        goToMessage(message);
      }}
    >
      <time dateTime={new Date(message.sentAtMs).toISOString()}>{clockTime(message.sentAtMs)}</time>
    </a>
  );
  return (
    <article
      tabIndex={-1}
      onPointerEnter={() => setIsNear(true)}
      onFocus={({ currentTarget, target }) => {
        setIsNear(true);
        if (target === currentTarget) setHasFocus(true);
      }}
      onBlur={({ currentTarget, relatedTarget }) =>
        currentTarget.contains(relatedTarget) || setHasFocus(false)
      }
      className={`message${isGrouped ? " grouped" : ""}${isTarget ? " target" : ""}${isForMe ? " for-me" : ""}`}
      data-seq={message.seq}
    >
      {isSelected !== undefined && (
        <input
          type="checkbox"
          checked={isSelected}
          aria-label={t("message.choose", {
            author: plainName(author),
            when: fullTime(message.sentAtMs),
          })}
          onChange={({ nativeEvent }) =>
            acts.select(message, nativeEvent instanceof MouseEvent && nativeEvent.shiftKey)
          }
        />
      )}
      {isGrouped ? time : <Avatar id={message.authorId} name={author} />}
      <div className="content">
        {!isGrouped && (
          <header>
            <Author message={message} author={author} tabIndex={tabIndex} />
            {time}
          </header>
        )}
        {message.replyToSeq > 0 && <Quote message={message} quoted={quoted} />}
        <div className="body" dir="auto">
          {message.deleted ? (
            <p className="deleted">{t("message.deleted")}</p>
          ) : isBlocked && !isShown ? (
            <p className="deleted">
              {t("message.blocked")}{" "}
              <button type="button" className="quiet" onClick={() => setIsShown(true)}>
                {t("app.show")}
              </button>
            </p>
          ) : (
            <>
              {message.body !== "" && (
                <Markdown
                  text={message.body}
                  hasMentions={message.mentionsRoom || message.mentions.length > 0}
                />
              )}
              <Attachments files={message.attachments} />
            </>
          )}
          {message.pinned && !message.deleted && (
            <small className="pinned">{t("message.pinned")}</small>
          )}
          {message.version > 0 && !message.deleted && (
            <small className="edited" title={fullTime(message.editedAtMs)}>
              {t("message.edited")}
            </small>
          )}
        </div>
        {isOwn && <Withdrawn message={message} />}
        {message.reactions.length > 0 && <Reactions message={message} onReact={acts.react} />}
        {acts.openThread !== undefined && (
          <ThreadLink message={message} unread={unreadReplies} onOpen={acts.openThread} />
        )}
      </div>
      {isOwn && <Tick clientMessageId={message.clientMessageId} revision={message.revision} />}
      {!message.deleted &&
        isSelected === undefined &&
        (isNear ? (
          <MessageActions message={message} tabIndex={tabIndex} acts={acts} />
        ) : (
          // Where nobody points at anything and no key moves the focus, this brings the rest. It goes then, so it never keeps the focus.
          <button
            type="button"
            className="sr-only"
            tabIndex={-1}
            onFocus={toMessage}
            onClick={toMessage}
          >
            {t("message.actions")}
          </button>
        ))}
    </article>
  );
});

/** What becomes of a message that was taken back too late not to be sent. */
function Withdrawn({ message }: { readonly message: Message }) {
  const { outbox } = useChat();
  const item = useSyncExternalStore(outbox.subscribe, () =>
    outbox.withdrawnAs(message.clientMessageId),
  );
  if (item === undefined || message.deleted) return null;
  return item.failure === undefined ? (
    <small className="edited">{t("message.willBeDeleted")}</small>
  ) : (
    <Suspense fallback={null}>
      <NotDeleted item={item} />
    </Suspense>
  );
}

/** How many replied, when last, and what of it is new. */
function ThreadLink({
  message,
  unread,
  onOpen,
}: {
  readonly message: Message;
  readonly unread: number;
  readonly onOpen: (message: Message) => void;
}) {
  const { thread, roomId, seq } = message;
  if (thread === undefined || thread.replyCount === 0) return null;
  const { replyCount, lastReplyAtMs } = thread;
  return (
    <a
      className={unread > 0 ? "thread unread" : "thread"}
      href={pathOf({ roomId, seq: 0, thread: seq })}
      onClick={(event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        onOpen(message);
      }}
    >
      {rich("message.replies", {
        count: replyCount,
        when: (
          <time dateTime={new Date(lastReplyAtMs).toISOString()} title={fullTime(lastReplyAtMs)}>
            {clockTime(lastReplyAtMs)}
          </time>
        ),
      })}
      {unread > 0 && <span className="badge">{t("message.newReplies", { count: unread })}</span>}
    </a>
  );
}

function Quote({
  message,
  quoted: loaded,
}: {
  readonly message: Message;
  readonly quoted: Message | undefined;
}) {
  const { roomId, replyToSeq: seq } = message;
  const chat = useChat();
  const { quotes } = useMemo(() => chat.timeline(roomId), [chat, roomId]);
  const found = useSyncExternalStore(quotes.subscribe, () => quotes.of(seq));
  const quoted = loaded ?? found;
  const author = useAuthor(quoted ?? undefined);
  const isBlocked = useBlocked().has(quoted?.authorId ?? 0);
  const isMissing = quoted === undefined;
  useEffect(() => {
    if (isMissing) quotes.want(seq);
  }, [quotes, seq, isMissing]);
  // What stands in the same thread; in the room otherwise, which corrects the address where it is wrong.
  const thread = quoted?.threadRootSeq ?? 0;
  return (
    <a
      className="quote"
      href={pathOf({ roomId, seq, thread })}
      onClick={(event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        goTo(roomId, seq, thread);
      }}
    >
      {quoted == null ? (
        t("message.answers", { seq: `${seq}` })
      ) : (
        <>
          <bdi className="author">{plainName(author)}</bdi>{" "}
          <bdi>
            {quoted.deleted
              ? t("message.quoteDeleted")
              : isBlocked
                ? t("message.blocked")
                : wordsOf(quoted)}
          </bdi>
        </>
      )}
    </a>
  );
}

interface UnsentRowProps {
  readonly item: OutboxItem;
  readonly isGrouped: boolean;
  readonly acts: MessageActs;
}

export const UnsentRow = memo(function UnsentRow({ item, isGrouped, acts }: UnsentRowProps) {
  const { client, signIn } = useChat();
  const { failure, clientMessageId, withdrawal } = item;
  const why = useProblemText(failure);
  const onState = useCallback((listener: () => void) => client.onState(listener), [client]);
  const refusal = useSyncExternalStore(onState, () => client.whyUnsent(clientMessageId));
  // Whatever else it waits for passes by itself.
  const isLasting = refusal?.reason === "DISK_FULL" || refusal?.reason === "WITNESS_LOG_FULL";
  return (
    <article
      className={`message unsent${isGrouped ? " grouped" : ""}${failure === undefined ? "" : " failed"}`}
    >
      {isGrouped ? (
        <span className="time" />
      ) : (
        <Avatar id={signIn.accountId} name={signIn.username} />
      )}
      <div className="content">
        {!isGrouped && (
          <header>
            <bdi className="author">{plainName(signIn.username)}</bdi>
            <span className="time">
              {t(
                withdrawal !== undefined
                  ? "message.willBeDeleted"
                  : failure === undefined
                    ? "message.waiting"
                    : "message.notSent",
              )}
            </span>
          </header>
        )}
        <div className="body" dir="auto">
          {item.body !== "" && <Markdown text={item.body} />}
          <WaitingFiles files={item.files ?? []} />
        </div>
        {why !== "" && (
          <p className="problem" role="alert">
            {t("message.failed", { why })}
          </p>
        )}
      </div>
      <Tick clientMessageId={clientMessageId} refusal={isLasting ? refusal : undefined} />
      <div className="actions">
        {failure === undefined ? (
          withdrawal === undefined && (
            <button type="button" onClick={() => client.cancelSend(clientMessageId)}>
              {t("message.cancel")}
            </button>
          )
        ) : (
          <Suspense fallback={null}>
            <FailedActs item={item} onRewritten={acts.rewritten} />
          </Suspense>
        )}
      </div>
    </article>
  );
});

/**
 * Waiting and why, committed, on how many of the nodes' disks (P1). `revision`: of a message that is committed; left out: it is not. `refusal`: of the last
 * try.
 */
function Tick({
  clientMessageId,
  revision,
  refusal,
}: {
  readonly clientMessageId: string;
  readonly revision?: number;
  readonly refusal?: ParleyError | undefined;
}) {
  const { deliveries } = useChat();
  const delivery = useSyncExternalStore(deliveries.subscribe, () =>
    deliveries.of(clientMessageId, revision),
  );
  const why = useProblemText(delivery?.kind === "failed" ? delivery : refusal);
  const [mark, text] = tickOf(delivery, revision !== undefined, why);
  if (mark === undefined) return null;
  return (
    <span className="tick" data-kind={delivery?.kind} title={text}>
      <span aria-hidden="true">{mark}</span>
      <span className="sr-only">{text}</span>
    </span>
  );
}

/** `why` it failed or was put off; "" = it was neither. */
function tickOf(
  delivery: Delivery | undefined,
  isCommitted: boolean,
  why: string,
): [ReactNode, string] {
  if (delivery === undefined) {
    return isCommitted ? ["✓", t("message.committed")] : ["◷", t("message.waiting")];
  }
  switch (delivery.kind) {
    case "waiting":
      return ["◷", why === "" ? t("message.waitingLong") : t("message.waitingWhy", { why })];
    case "failed":
      return ["!", t("message.failedLong", { why })];
    case "committed": {
      const { replicas, nodes } = delivery;
      const everywhere = replicas >= nodes;
      return [
        everywhere ? "✓✓" : `✓ ${replicas}/${nodes}`,
        t("message.committedOn", { replicas, nodes }),
      ];
    }
  }
}
