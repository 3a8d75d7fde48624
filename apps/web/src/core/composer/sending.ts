// Text leaves the field only once it is stored: by the outbox, or as waiting for its files.
import { LIMITS, type OutboxFile, roomCopyId } from "@parley/client/browser";
import { useCallback, useRef } from "react";
import { flushSync } from "react-dom";
import { persistIfSlow } from "../../chat/local-storage.ts";
import { useChat } from "../../ui/chat-context.ts";
import { useStore } from "../../ui/hooks.ts";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import type { ComposerButtonProps } from "../feature.ts";
import { bodyOf, isCustomEmoji, reactionIn } from "./body.ts";
import type { Draft } from "./draft.ts";
import { t } from "./texts.ts";
import { useWhyNot } from "./why-not.ts";
import type { Writing } from "./writing.ts";

/** Paths such as `/etc/hosts` and code comments are not commands. */
const isCommand = (text: string) => /^\s*\/[^\s/*]+(?:\s|$)/.test(text);

/** As in the terminal, `//help` sends `/help`. */
const unescaped = (text: string) =>
  text.startsWith("//") && isCommand(text.slice(1)) ? text.slice(1) : text;

/** What belongs to one message, besides its text and files. */
type Choices = Partial<Pick<Writing, "replyToSeq" | "isAlsoToRoom">>;

/** A file belongs to one message, so it stays in the thread. */
const copyText = (body: string, files: readonly OutboxFile[]) =>
  body || files.map(({ name }) => name).join(", ");

export function useSubmit(writing: Writing, draft: Draft) {
  const whyNot = useWhyNot(writing.room, writing.threadRootSeq);
  useStore(draft.uploads);
  const chosen = draft.uploads.of();
  const files = chosen.flatMap(({ file }) => file ?? []);
  const mustWait = files.length < chosen.length || files.length > LIMITS.filesPerMessageMax;
  const isStoring = useRef(false);
  const sender = useSender(writing, draft);
  const isMessage = !isCommand(draft.text);
  const isEmpty = draft.text.trim() === "" && chosen.length === 0;
  const isRefused = (whyNot !== "" && isMessage) || draft.tooLong !== "";
  const submit = async () => {
    if (isRefused) return;
    if (isStoring.current) return sender.queue();
    if (isEmpty) return;
    isStoring.current = true;
    await sender.send(mustWait ? undefined : files).catch(draft.fail);
    isStoring.current = false;
  };
  const canSubmit = !isRefused && !isEmpty;
  const take = useStableTake((keep) => sender.take(files, keep));
  const forButtons = { isReady: canSubmit && isMessage && !mustWait, take };
  return { submit, whyNot, canSubmit, forButtons };
}

type Take = ComposerButtonProps["take"];

/** The same function in every render, which takes the draft as it is when it is called. */
function useStableTake(take: Take): Take {
  const latest = useRef(take);
  latest.current = take;
  return useCallback((keep) => latest.current(keep), []);
}

/** Fast typists press Enter again while a message is being stored. Each Enter ends a message. */
function useSender({ room, threadRootSeq, acts, ...writing }: Writing, draft: Draft) {
  const chat = useChat();
  const open = useOpenDialog();
  const { field, uploads } = draft;
  /** The length of the field's text at each of those Enters. */
  const enters = useRef<number[]>([]);
  const queue = () => {
    const end = draft.current().length;
    // Ignoring key repeat bounds the queue by the text's length.
    if (end !== enters.current.at(-1)) enters.current.push(end);
  };
  /** Text typed since then stays. */
  const remove = (typed: string) => {
    const now = draft.current();
    const isIntact = now.startsWith(typed);
    enters.current = isIntact ? enters.current.map((end) => end - typed.length) : [];
    // The next read of the field must not see the old text.
    if (isIntact) flushSync(() => draft.change(now.slice(typed.length)));
  };
  const post = async (
    typed: string,
    files: OutboxFile[],
    { replyToSeq, isAlsoToRoom }: Choices,
  ) => {
    const body = await bodyOf(chat, room, unescaped(files.length > 0 ? typed.trim() : typed));
    const options = { threadRootSeq, replyToSeq, ...(files.length > 0 && { files }) };
    const { clientMessageId, stored, committed } = chat.client.enqueue(room.id, body, options);
    persistIfSlow(committed);
    await stored;
    if (isAlsoToRoom) {
      const copy = { replyToSeq: threadRootSeq, clientMessageId: roomCopyId(clientMessageId) };
      chat.client.enqueue(room.id, copyText(body, files), copy);
    }
    return { committed };
  };
  /** Resolves with the text of a message, unless it was a command or a reaction. */
  const perform = async (typed: string, hasFiles: boolean): Promise<string | undefined> => {
    const emoji = hasFiles ? undefined : await reactionIn(typed);
    if (emoji?.startsWith(":") && !(await isCustomEmoji(chat, emoji))) {
      return void draft.setNote({ kind: "problem", text: t("composer.noEmoji", { emoji }) });
    }
    if (emoji && writing.lastSeq > 0) {
      await chat.client.call("react", { roomId: room.id, seq: writing.lastSeq, emoji, add: true });
      return void remove(typed);
    }
    if (!isCommand(typed)) return typed;
    const { runCommand } = await import("./commands.tsx");
    const anchor = field.current ?? undefined;
    const outcome = await runCommand(typed, { chat, room, threadRootSeq, open, anchor });
    if (typeof outcome === "string") return outcome;
    if (outcome.kind === "done") remove(typed);
    draft.setNote(outcome);
    // What follows may have been meant for another room.
    enters.current = [];
    return undefined;
  };
  /** Without `files`, the message waits for the draft's. */
  const store = async (typed: string, files: OutboxFile[] | undefined, choices: Choices) => {
    const text = /^\s*[/+]/.test(typed) ? await perform(typed, files?.length !== 0) : typed;
    if (text === undefined) return;
    if (files !== undefined) await post(text, files, choices);
    remove(typed);
    if (files !== undefined) uploads.clear(files);
    else
      uploads.send({ body: text }, (some, isFirst) =>
        isFirst ? post(text, some, choices) : post("", some, {}),
      );
    acts.sent();
  };
  const send = async (files: OutboxFile[] | undefined) => {
    enters.current = [];
    // Keeps shortcodes from being replaced in text that `remove` has yet to find.
    field.current?.toggleAttribute("data-sending", true);
    try {
      await store(draft.current(), files, writing);
      for (let end = enters.current.shift(); end !== undefined; end = enters.current.shift()) {
        const next = draft.current().slice(0, end);
        if (next.trim() !== "") await store(next, [], {});
      }
    } finally {
      field.current?.removeAttribute("data-sending");
    }
  };
  const take = async (files: OutboxFile[], keep: Parameters<Take>[0]) => {
    const { replyToSeq, isAlsoToRoom } = writing;
    const text = draft.current();
    const body = await bodyOf(chat, room, unescaped(files.length > 0 ? text.trim() : text));
    const clientFileIds = files.map(({ clientFileId }) => clientFileId);
    await keep({ roomId: room.id, threadRootSeq, replyToSeq, body, clientFileIds });
    remove(text);
    uploads.clear(files);
    acts.taken();
    const copy = { threadRootSeq: 0, replyToSeq: threadRootSeq, clientFileIds: [] };
    if (isAlsoToRoom) await keep({ roomId: room.id, body: copyText(body, files), ...copy });
  };
  return { queue, send, take };
}
