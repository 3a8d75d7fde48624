// A poll in a list of messages. Its options are toggle buttons, since the list uses the arrow keys.
import {
  isPollClosed,
  type Message,
  mayNotWrite,
  OwnVotes,
  type Poll,
  type PollOption,
} from "@parley/client/browser";
import { type MouseEvent, useId, useSyncExternalStore } from "react";
import { perChat } from "../../../../chat/per-chat.ts";
import type { PollProps } from "../../../../core/feature.ts";
import { formatNumber, perLocale } from "../../../../text/locale.ts";
import { useChat, useIsGuest, useServerNowMs } from "../../../../ui/chat-context.ts";
import { confirm } from "../../../../ui/confirm.tsx";
import { isRoomAdmin, momentName } from "../../../../ui/format.ts";
import { useAction, useLoaded, useRenderAfter, useStore } from "../../../../ui/hooks.ts";
import { Icon } from "../../../../ui/icon.tsx";
import { useOpenDialog } from "../../../../ui/open-dialog.ts";
import { Alert, QuietButton } from "../../../../ui/parts.tsx";
import { POLL } from "../icon.ts";
import { t } from "./texts.ts";
import { VotersDialog } from "./voters-dialog.tsx";

const ownVotesOf = perChat(({ client, sync }) => new OwnVotes(client, sync));
const percent = perLocale((tag) => new Intl.NumberFormat(tag, { style: "percent" }));

export function PollCard({ message, poll }: PollProps) {
  const chat = useChat();
  const id = useId();
  const open = useOpenDialog();
  const { run, problem, dismiss } = useAction();
  const { chosen, isPending } = useOwnVote(message);
  const { nowMs, isClosed, mayVote, mayClose } = useRights(message, poll);
  const { question, voterCount, closesAtMs } = poll;
  const countMax = Math.max(1, ...poll.options.map(({ count }) => count));
  const showVoters = () =>
    open(({ onClose }) => <VotersDialog message={message} poll={poll} onClose={onClose} />, {
      isOfRoom: true,
    });
  const close = async ({ currentTarget }: MouseEvent) => {
    const asked = { title: t("poll.confirmClose"), text: question, action: t("poll.close") };
    // The button is about to go, so the focus must return elsewhere.
    currentTarget.closest("article")?.focus();
    const { roomId, seq } = message;
    if (await confirm(asked)) await run(() => chat.client.call("closePoll", { roomId, seq }));
  };
  const howToVote = poll.multiple ? t("poll.chooseMany") : t("poll.chooseOne");
  return (
    <fieldset
      className="poll"
      aria-labelledby={id}
      aria-describedby={`${id}-rules`}
      data-multiple={poll.multiple}
      data-pending={isPending}
    >
      <div className="poll-head">
        <Icon name={isClosed ? "lock" : POLL} />
        <strong id={id}>
          <bdi>{question}</bdi>
        </strong>
        <small id={`${id}-rules`}>
          {isClosed ? t("poll.closed") : howToVote} ·{" "}
          {poll.anonymous ? t("poll.anonymous") : t("poll.named")}
        </small>
      </div>
      {poll.options.map((option, at) => (
        <OptionButton
          key={option.text}
          option={option}
          voterCount={voterCount}
          isChosen={chosen.includes(at + 1)}
          hasWon={isClosed && option.count === countMax}
          onToggle={mayVote ? () => run(() => ownVotesOf(chat).toggle(message, at + 1)) : undefined}
        />
      ))}
      <Alert text={problem} onDismiss={dismiss} />
      <div className="poll-foot">
        <small>
          {voterCount === 0 ? t("poll.noVotes") : t("poll.voters", { count: voterCount })}
          {!isClosed &&
            closesAtMs > 0 &&
            ` · ${t("poll.closes", { when: momentName(closesAtMs, nowMs) })}`}
        </small>
        {!poll.anonymous && (
          <QuietButton
            label={t("poll.showVoters")}
            disabled={voterCount === 0}
            onClick={showVoters}
          />
        )}
        {mayClose && <QuietButton label={t("poll.close")} onClick={close} />}
      </div>
    </fieldset>
  );
}

function useOwnVote(message: Message) {
  const votes = ownVotesOf(useChat());
  const chosen = useSyncExternalStore(votes.subscribe, () => votes.of(message.id));
  const isPending = useSyncExternalStore(votes.subscribe, () => votes.isPending(message.id));
  useLoaded(async () => chosen ?? (await votes.load(message)), chosen === undefined);
  return { chosen: chosen ?? [], isPending };
}

/** Renders again at the closing time, and when a mute ends. */
function useRights({ roomId, authorId }: Message, poll: Poll) {
  const { sync, accountId } = useChat();
  const room = useStore(sync.rooms).rooms.find(({ id }) => id === roomId);
  const isGuest = useIsGuest();
  const nowMs = useServerNowMs();
  useRenderAfter(poll.closesAtMs - nowMs);
  useRenderAfter((room?.writeForbiddenUntilMs ?? 0) - nowMs);
  const isClosed = isPollClosed(poll, nowMs);
  const isOpen = !isClosed && room !== undefined && !room.archived;
  const mayVote = isOpen && !mayNotWrite(room, nowMs);
  const mayClose = isOpen && (authorId === accountId || (isRoomAdmin(room) && !isGuest));
  return { nowMs, isClosed, mayVote, mayClose };
}

interface OptionProps {
  readonly option: PollOption;
  readonly voterCount: number;
  readonly isChosen: boolean;
  readonly hasWon: boolean;
  /** Without it, the button still takes the focus, so that its result is read out. */
  readonly onToggle: (() => unknown) | undefined;
}

function OptionButton({ option, voterCount, isChosen, hasWon, onToggle }: OptionProps) {
  const { text, count } = option;
  const share = count / Math.max(1, voterCount);
  return (
    <button
      type="button"
      className="poll-option"
      aria-pressed={isChosen}
      aria-disabled={!onToggle}
      data-won={hasWon}
      onClick={onToggle}
    >
      <span className="poll-bar" style={{ width: `${100 * share}%` }} />
      <span className="poll-mark">{isChosen && <Icon name="check" />}</span>
      <span className="spacer">
        <bdi>{text}</bdi>
      </span>
      <span className="sr-only">{t("poll.votes", { count })}</span>
      <b aria-hidden="true">{formatNumber(count)}</b>
      <small>{percent().format(share)}</small>
    </button>
  );
}
