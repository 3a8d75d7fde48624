import type { Message, OutboxItem } from "@parley/client/browser";
import { type RefObject, useEffect, useMemo, useState } from "react";
import { savedDraft } from "../../chat/local-storage.ts";
import type { PagedMessages, TimelineView } from "../../chat/paged-messages.ts";
import { useChat } from "../../ui/chat-context.ts";
import type { ListPlace } from "../feature.ts";

export type Writing = ReturnType<typeof useWriting>;

/** The list of messages above the composer. */
interface WrittenTo extends ListPlace {
  readonly source: PagedMessages;
  readonly view: TimelineView;
}

/** What a composer is replying to, and the `acts` that change it. */
export function useWriting(place: WrittenTo, field: RefObject<HTMLTextAreaElement | null>) {
  const { room, threadRootSeq, source } = place;
  const { subjects, scope } = useChat();
  const [replying, show] = useState(() => subjects.replyOf(room.id, threadRootSeq));
  const [sends, setSends] = useState(0);
  const [rewrites, setRewrites] = useState(0);
  const acts = useMemo(() => {
    const set = (next?: Message) => {
      subjects.setReply(room.id, threadRootSeq, next);
      show(next);
    };
    return {
      cancel: () => set(),
      reply: (message: Message) => {
        set(message);
        field.current?.focus();
      },
      /** A failed message was put back into the saved draft. */
      rewritten: ({ replyToSeq }: OutboxItem) => {
        set(source.getSnapshot().messages.find(({ seq }) => seq === replyToSeq));
        setRewrites((count) => count + 1);
      },
      sent: () => {
        set();
        setSends((count) => count + 1);
      },
    };
  }, [subjects, room.id, threadRootSeq, source, field]);
  // If a message is deleted while it is being edited, the new text moves to the draft.
  const { messages } = place.view;
  useEffect(() => {
    for (const message of messages) {
      const edit = message.deleted && subjects.editOf(message);
      if (!edit) continue;
      savedDraft(scope, room.id, threadRootSeq).prepend(edit.body);
      subjects.setEdit(message, undefined);
      setRewrites((count) => count + 1);
    }
  }, [messages, subjects, scope, room.id, threadRootSeq]);
  // A new key remounts the composer, which then reads its text again.
  return { room, threadRootSeq, field, replying, sends, key: rewrites, acts };
}
