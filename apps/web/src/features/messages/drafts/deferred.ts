import { type DraftPlace, type DraftStore, DraftSync } from "@parley/client/browser";
import { useEffect } from "react";
import type { Chat } from "../../../chat/chat.ts";
import {
  deviceIdOf,
  editedDraft,
  placesOfBases,
  placesOfDrafts,
  savedDraft,
  tellOfKept,
} from "../../../chat/local-storage.ts";
import { perChat } from "../../../chat/per-chat.ts";
import type { DeferredAdditions } from "../../../core/feature.ts";
import { useChat } from "../../../ui/chat-context.ts";
import { placeName } from "../../../ui/format.ts";
import { useWindowEvent } from "../../../ui/hooks.ts";
import { toast } from "../../../ui/toast.tsx";
import { t, unfilled } from "./texts.ts";

export const additions: DeferredAdditions = {
  background: [{ rank: 80, View: KeepDrafts }],
  problems: { LIMIT_REACHED: { drafts: unfilled("drafts.limit") } },
};

const syncOf = perChat((chat) => new DraftSync(chat.client, chat.sync, storeOf(chat)));

function KeepDrafts() {
  const sync = syncOf(useChat());
  useEffect(() => editedDraft.subscribe(() => sync.edited(editedDraft.getSnapshot())), [sync]);
  // The tab that has sent a draft may close before it can say so.
  useWindowEvent("storage", ({ oldValue, newValue }) => oldValue && !newValue && void sync.save());
  useWindowEvent("blur", () => void sync.save());
  useWindowEvent("visibilitychange", () => document.hidden && void sync.save());
  return null;
}

function storeOf({ scope, sync, accountId }: Chat): DraftStore {
  const at = ({ roomId, threadRootSeq }: DraftPlace) => savedDraft(scope, roomId, threadRootSeq);
  return {
    deviceId: deviceIdOf(scope),
    places: () => [...placesOfDrafts(scope), ...placesOfBases(scope)],
    get: (place) => ({ text: at(place).get(), replyToSeq: at(place).replyTo.get() }),
    set(place, { text, replyToSeq }, conflict) {
      const saved = at(place);
      saved.set(text);
      saved.replyTo.set(replyToSeq);
      tellOfKept(`${saved.key}:reply`);
      const room = conflict && sync.rooms.getSnapshot().rooms.find(({ id }) => id === place.roomId);
      if (room)
        toast({
          text: t(conflict === "merged" ? "drafts.merged" : "drafts.ended", {
            name: placeName(room, accountId),
          }),
        });
    },
    baseOf: (place) => at(place).base.get(),
    setBase: (place, base) => at(place).base.set(base),
  };
}
