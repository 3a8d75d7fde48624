// Text leaves the field only once the outbox has stored it.
import type { Message, OutboxFile, SendOptions } from "@parley/client/browser";
import { useEffect, useRef } from "react";
import { flushSync } from "react-dom";
import { useChat, useMayNotWrite } from "../common/chat-context.ts";
import { useStore } from "../common/hooks.ts";
import type { Draft } from "./draft.ts";
import type { Writing } from "./writing.ts";

export function useSubmit(writing: Writing, draft: Draft) {
  const { room, editing, acts } = writing;
  const { client } = useChat();
  const isMuted = useMayNotWrite(room);
  const uploads = useStore(draft.uploads);
  const files = uploads.flatMap(({ file }) => file ?? []);
  const isUploading = files.length < uploads.length;
  const isStoring = useRef(false);
  const sender = useSender(writing, draft);
  const body = draft.text.trim();
  const isEmpty = body === "" && (editing !== undefined || uploads.length === 0);
  const isRefused = isMuted || draft.tooLong !== "";
  const edit = async ({ seq, version: expectedVersion, body: before }: Message) => {
    if (body !== before) await client.call("edit", { roomId: room.id, seq, body, expectedVersion });
    acts.cancel();
  };
  const submit = async () => {
    if (isRefused) return;
    if (isStoring.current) return sender.queue();
    if (isEmpty) return;
    if (editing === undefined && isUploading) return draft.setAwaitsFiles(true);
    isStoring.current = true;
    await (editing === undefined ? sender.send(files) : edit(editing)).catch(draft.fail);
    isStoring.current = false;
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs when the last upload finishes
  useEffect(() => {
    if (!draft.awaitsFiles || isUploading) return;
    draft.setAwaitsFiles(false);
    void submit();
  }, [draft.awaitsFiles, isUploading]);
  return { submit, isMuted, canSubmit: !isRefused && !isEmpty };
}

/** Fast typists press Enter again while a message is being stored. Each Enter ends a message. */
function useSender({ room, threadRootSeq, replying, acts }: Writing, draft: Draft) {
  const { client } = useChat();
  const { field, text } = draft;
  /** The length of the field's text at each of those Enters. */
  const enters = useRef<number[]>([]);
  const queue = () => {
    const end = field.current?.value.length ?? 0;
    // Ignoring key repeat bounds the queue by the text's length.
    if (end !== enters.current.at(-1)) enters.current.push(end);
  };
  /** Removes `typed` from the field once `body` is stored. Text typed since then stays. */
  const store = async (typed: string, body: string, options: SendOptions) => {
    const { stored, committed } = client.enqueue(room.id, body, options);
    // The message's row shows the outcome.
    committed.catch(() => {});
    await stored;
    const now = field.current?.value ?? typed;
    const isIntact = now.startsWith(typed);
    enters.current = isIntact ? enters.current.map((end) => end - typed.length) : [];
    // The next read of the field must not see the old text.
    if (isIntact) flushSync(() => draft.change(now.slice(typed.length)));
  };
  const send = async (files: OutboxFile[]) => {
    enters.current = [];
    const options = { replyToSeq: replying?.seq, threadRootSeq };
    if (files.length === 0) await store(text, text, options);
    else await store(text, text.trim(), { ...options, files });
    draft.uploads.clear(files);
    acts.sent();
    for (let end = enters.current.shift(); end !== undefined; end = enters.current.shift()) {
      const next = field.current?.value.slice(0, end) ?? "";
      if (next.trim() !== "") await store(next, next, { threadRootSeq });
    }
  };
  return { queue, send };
}
