// What the user has begun to write.
import type { Room } from "@parley/client/browser";
import { useSyncExternalStore } from "react";
import {
  draftedRooms,
  editedDraft,
  placesOfDrafts,
  savedDraft,
} from "../../../chat/local-storage.ts";
import { useChat, useRooms } from "../../../ui/chat-context.ts";
import { placeName } from "../../../ui/format.ts";
import { useStore } from "../../../ui/hooks.ts";
import { Icon } from "../../../ui/icon.tsx";
import { directionOfExcerpt, excerptOf } from "../../../ui/markdown/markdown.tsx";
import { Button } from "../../../ui/parts.tsx";
import { linkTo } from "../../../ui/route.ts";
import { toast } from "../../../ui/toast.tsx";
import { t } from "./texts.ts";

interface Draft {
  readonly room: Room;
  readonly threadRootSeq: number;
}

export function useDrafts(): readonly Draft[] {
  const { scope } = useChat();
  const { rooms } = useRooms();
  useSyncExternalStore(draftedRooms.subscribe, () => JSON.stringify(placesOfDrafts(scope)));
  useStore(editedDraft);
  return placesOfDrafts(scope).flatMap(({ roomId, threadRootSeq }) => {
    const room = rooms.find(({ id }) => id === roomId);
    return room ? { room, threadRootSeq } : [];
  });
}

export function DraftGroup({ drafts }: { readonly drafts: readonly Draft[] }) {
  if (drafts.length === 0) return null;
  return (
    <section className="later-group" aria-label={t("later.drafts")}>
      <h2>{t("later.drafts")}</h2>
      <ul>
        {drafts.map((draft) => (
          <DraftCard key={`${draft.room.id}:${draft.threadRootSeq}`} {...draft} />
        ))}
      </ul>
    </section>
  );
}

function DraftCard({ room, threadRootSeq }: Draft) {
  const { scope, accountId } = useChat();
  const saved = savedDraft(scope, room.id, threadRootSeq);
  const text = saved.get();
  const name = placeName(room, accountId);
  const discard = () => {
    saved.set({ body: "" });
    const action = { label: t("app.undo"), run: () => saved.prepend(text) };
    toast({ text: t("later.discarded"), action });
  };
  return (
    <li className="later-card">
      <div>
        <small>
          <Icon name="edit" />
          <a {...linkTo(room.id, 0, threadRootSeq)}>
            {t(threadRootSeq > 0 ? "later.toThread" : "later.to", { name })}
          </a>
        </small>
        <bdi dir={directionOfExcerpt(text)}>{excerptOf(text)}</bdi>
      </div>
      <Button label={t("app.discard")} onClick={discard} />
    </li>
  );
}
