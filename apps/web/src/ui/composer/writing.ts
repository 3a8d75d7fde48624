import type { Message, OutboxItem } from "@parley/client/browser";
import { type RefObject, useMemo, useState } from "react";
import type { Subject } from "../../chat/subjects.ts";
import { useChat } from "../common/chat-context.ts";
import type { Place } from "../messages/place.ts";

export type Writing = ReturnType<typeof useWriting>;

/** What a composer is editing or replying to, and the `acts` that change it. */
export function useWriting(place: Place, field: RefObject<HTMLTextAreaElement | null>) {
  const { room, threadRootSeq, source } = place;
  const { subjects, accountId } = useChat();
  const [{ editing, replying }, show] = useState(() => subjects.of(room.id, threadRootSeq));
  const [sends, setSends] = useState(0);
  const [rewrites, setRewrites] = useState(0);
  const acts = useMemo(() => {
    const set = (next: Subject) => {
      subjects.set(room.id, threadRootSeq, next);
      show(next);
    };
    const isEditable = (one: Message) =>
      one.authorId === accountId && !one.deleted && (threadRootSeq > 0 || one.threadRootSeq === 0);
    return {
      cancel: () => set({}),
      edit: (message: Message) => set({ editing: message }),
      editLast: () => {
        const last = source.getSnapshot().messages.findLast(isEditable);
        if (last !== undefined) set({ editing: last });
      },
      reply: (message: Message) => {
        set({ replying: message });
        field.current?.focus();
      },
      /** A failed message was put back into the saved draft. */
      rewritten: ({ replyToSeq }: OutboxItem) => {
        set({ replying: source.getSnapshot().messages.find(({ seq }) => seq === replyToSeq) });
        setRewrites((count) => count + 1);
      },
      sent: () => {
        set({});
        setSends((count) => count + 1);
      },
    };
  }, [subjects, accountId, room.id, threadRootSeq, source, field]);
  /** A new key remounts the composer, which then reads its text again. */
  const key = editing === undefined ? `new:${rewrites}` : `edit:${editing.seq}`;
  return { room, threadRootSeq, field, editing, replying, sends, key, acts };
}
