import type { Message } from "@parley/client/browser";
import { useMemo, useState } from "react";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { isDirect, isRoomAdmin } from "../common/format.ts";
import type { Run } from "../common/hooks.ts";
import type { Writing } from "../composer/writing.ts";
import type { Place } from "./place.ts";
import { extended, NOTHING_SELECTED, type Selection, toggled } from "./selection.ts";

export type MessageActs = ReturnType<typeof useMessageActs>["acts"];

/** What the user can do with a message. `acts` is stable, so that rows need not re-render. */
export function useMessageActs(place: Place, writing: Writing["acts"], run: Run) {
  const { client, accountId } = useChat();
  const [selection, setSelection] = useState<Selection>();
  const { room, source } = place;
  const isInRoom = place.threadRootSeq === 0;
  const isAdmin = isRoomAdmin(room);
  const mayPin = isDirect(room) || isAdmin;
  const acts = useMemo(() => {
    const mayRemove = (one: Message) => !one.deleted && (isAdmin || one.authorId === accountId);
    return {
      ...writing,
      isInRoom,
      mayPin,
      mayRemove,
      remove: ({ roomId, seq }: Message) =>
        confirm(t("message.confirmDelete")) &&
        run(() => client.call("delete", { roomId, seqs: [seq] })),
      react: ({ roomId, seq }: Message, emoji: string, add: boolean) =>
        run(() => client.call("react", { roomId, seq, emoji, add })),
      pin: ({ roomId, seq, pinned }: Message) =>
        run(() => client.call("pin", { roomId, seq, pinned: !pinned })),
      markUnread: ({ roomId, seq }: Message) =>
        run(() => client.call("setRoomPreference", { roomId, markedSeq: seq })),
      select: ({ seq }: Message, isRange = false) => {
        const inRoom = source.getSnapshot().messages.filter((one) => one.threadRootSeq === 0);
        const seqs = inRoom.filter(mayRemove).map((one) => one.seq);
        setSelection((now = NOTHING_SELECTED) =>
          isRange ? extended(now, seqs, seq) : toggled(now, seq),
        );
      },
    };
  }, [client, accountId, source, isInRoom, isAdmin, mayPin, writing, run]);
  return { acts, selection, stopSelecting: () => setSelection(undefined) };
}
