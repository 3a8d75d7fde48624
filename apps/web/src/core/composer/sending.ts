// Text leaves the field only once the outbox has stored it.
import type { OutboxFile } from "@parley/client/browser";
import { useCallback, useEffect, useEffectEvent, useLayoutEffect, useRef } from "react";
import { flushSync } from "react-dom";
import { persistIfSlow } from "../../chat/local-storage.ts";
import { useChat } from "../../ui/chat-context.ts";
import { useStore } from "../../ui/hooks.ts";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import type { ComposerButtonProps } from "../feature.ts";
import { bodyOf } from "./body.ts";
import type { Draft } from "./draft.ts";
import { useWhyNot } from "./why-not.ts";
import type { Writing } from "./writing.ts";

/** Paths such as `/etc/hosts` and code comments are not commands. */
const isCommand = (text: string) => /^\s*\/[^\s/*]+(?:\s|$)/.test(text);

/** As in the terminal, `//help` sends `/help`. */
const unescaped = (text: string) =>
  text.startsWith("//") && isCommand(text.slice(1)) ? text.slice(1) : text;

export function useSubmit(writing: Writing, draft: Draft) {
  const whyNot = useWhyNot(writing.room, writing.threadRootSeq);
  useStore(draft.uploads);
  const { next } = draft.uploads;
  const files = next.flatMap(({ file }) => file ?? []);
  const isUploading = files.length < next.length;
  const isStoring = useRef(false);
  const sender = useSender(writing, draft);
  const isMessage = !isCommand(draft.text);
  const isEmpty = draft.text.trim() === "" && next.length === 0;
  const isRefused = (whyNot !== "" && isMessage) || draft.tooLong !== "";
  const submit = async () => {
    if (isRefused) return;
    if (isStoring.current) return sender.queue();
    if (isEmpty) return;
    if (isMessage && isUploading) return draft.setAwaitsFiles(true);
    isStoring.current = true;
    await sender.send(files).catch(draft.fail);
    isStoring.current = false;
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs when the last upload finishes
  useEffect(() => {
    if (!draft.awaitsFiles || isUploading) return;
    draft.setAwaitsFiles(false);
    void submit();
  }, [draft.awaitsFiles, isUploading]);
  useHandOver(draft, sender.send);
  const canSubmit = !isRefused && !isEmpty;
  const take = useStableTake((keep) => sender.take(files, keep));
  const forButtons = { isReady: canSubmit && isMessage && !isUploading, take };
  return { submit, whyNot, canSubmit, forButtons };
}

type Take = ComposerButtonProps["take"];

/** The same function in every render, which takes the draft as it is when it is called. */
function useStableTake(take: Take): Take {
  const latest = useRef(take);
  latest.current = take;
  return useCallback((keep) => latest.current(keep), []);
}

/** While the composer is closed, the uploads send the message that is waiting for them. */
function useHandOver(draft: Draft, store: (files: OutboxFile[]) => Promise<void>): void {
  const { text, uploads } = draft;
  const onClose = useEffectEvent(() => {
    // Another tab may have changed or sent the text since.
    const send = (files: OutboxFile[]) =>
      draft.current() === text && store(files).catch(draft.fail);
    if (draft.awaitsFiles) uploads.pending = { text, send };
  });
  useLayoutEffect(() => {
    uploads.pending = undefined;
    return () => onClose();
  }, [uploads]);
}

/** Fast typists press Enter again while a message is being stored. Each Enter ends a message. */
function useSender({ room, threadRootSeq, acts, ...writing }: Writing, draft: Draft) {
  const chat = useChat();
  const open = useOpenDialog();
  const { field, text, uploads } = draft;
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
  const post = (files: OutboxFile[], body = "", replyToSeq?: number) => {
    const options = { threadRootSeq, replyToSeq, ...(files.length > 0 && { files }) };
    const sending = chat.client.enqueue(room.id, body, options);
    persistIfSlow(sending.committed);
    return sending;
  };
  const run = async (typed: string) => {
    const { runCommand } = await import("./commands.tsx");
    const anchor = field.current ?? undefined;
    const outcome = await runCommand(typed, { chat, room, threadRootSeq, open, anchor });
    if (outcome.kind === "done") remove(typed);
    draft.setNote(outcome);
    // What follows may have been meant for another room.
    enters.current = [];
  };
  const store = async (typed: string, files: OutboxFile[], replyToSeq?: number) => {
    if (isCommand(typed)) return await run(typed);
    const body = await bodyOf(chat, room, unescaped(files.length > 0 ? typed.trim() : typed));
    const { stored, committed } = post(files, body, replyToSeq);
    await stored;
    remove(typed);
    if (files.length > 0) uploads.sendRest(files, committed, post);
    acts.sent();
  };
  const send = async (files: OutboxFile[]) => {
    enters.current = [];
    // Keeps shortcodes from being replaced in text that `remove` has yet to find.
    field.current?.toggleAttribute("data-sending", true);
    try {
      await store(text, files, writing.replyToSeq);
      for (let end = enters.current.shift(); end !== undefined; end = enters.current.shift()) {
        const next = draft.current().slice(0, end);
        if (next.trim() !== "") await store(next, []);
      }
    } finally {
      field.current?.removeAttribute("data-sending");
    }
  };
  const take = async (files: OutboxFile[], keep: Parameters<Take>[0]) => {
    const body = await bodyOf(chat, room, unescaped(files.length > 0 ? text.trim() : text));
    const clientFileIds = files.map(({ clientFileId }) => clientFileId);
    await keep({
      roomId: room.id,
      threadRootSeq,
      replyToSeq: writing.replyToSeq,
      body,
      clientFileIds,
    });
    remove(text);
    uploads.clear(files);
    acts.cancel();
  };
  return { queue, send, take };
}
