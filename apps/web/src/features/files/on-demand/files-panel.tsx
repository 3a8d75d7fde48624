// The files of whichever room is open, newest first.
import type { Event } from "@parley/client/browser";
import type { RoomFile } from "@parley/client/files";
import { useEffect, useState } from "react";
import { useName } from "../../../core/people/names.tsx";
import { useChat } from "../../../ui/chat-context.ts";
import { roomName, shortMoment } from "../../../ui/format.ts";
import { useLoaded } from "../../../ui/hooks.ts";
import { ListPanel } from "../../../ui/list-panel.tsx";
import { closePanel, type ListPanelProps, showFromPanel } from "../../../ui/open-panel.ts";
import { Alert, QuietButton, Status } from "../../../ui/parts.tsx";
import { useRefresh } from "../../../ui/refresh.ts";
import { t } from "./texts.ts";
import "./opened.css";
import { Added } from "../../../core/additions.tsx";

/** A visitor of the room gets no events. */
const REFRESH_MS = 30_000;

export function FilesPanel({ room }: ListPanelProps) {
  const { accountId } = useChat();
  const isGone = room === undefined;
  useEffect(() => {
    if (isGone) closePanel();
  }, [isGone]);
  if (isGone) return null;
  return (
    <ListPanel title={t("files.title", { room: roomName(room, accountId) })}>
      <div className="listed">
        <Page key={room.id} roomId={room.id} before={0} />
      </div>
    </ListPanel>
  );
}

/** One page, and on request those after it. */
function Page({ roomId, before }: { readonly roomId: number; readonly before: number }) {
  const { client } = useChat();
  const [hasMore, setHasMore] = useState(false);
  const { value, problem, reload } = useLoaded(
    () => client.call("listFiles", { roomId, before }),
    before,
  );
  const isChange = ({ event }: Event) =>
    (event?.$case === "message" || event?.$case === "messageChanged") &&
    event.value.roomId === roomId &&
    (event.value.attachments.length > 0 ||
      value?.files.some(({ seq }) => seq === event.value.seq) === true);
  useRefresh(reload, REFRESH_MS, isChange);
  const next = value?.next ?? 0;
  return (
    <>
      <Alert text={problem} />
      {before === 0 && value?.files.length === 0 && (
        <Status className="empty" text={t("files.none")} />
      )}
      {value?.files.map((file) => (
        <Entry key={file.attachment?.fileId} roomId={roomId} {...file} />
      ))}
      {next > 0 && hasMore && <Page roomId={roomId} before={next} />}
      {next > 0 && !hasMore && (
        <QuietButton label={t("files.more")} onClick={() => setHasMore(true)} />
      )}
    </>
  );
}

function Entry({
  attachment,
  authorId,
  author,
  sentAtMs,
  ...place
}: RoomFile & { readonly roomId: number }) {
  const name = useName(authorId, author);
  return (
    <div className="room-file body">
      <Added to="attachments" files={attachment ? [attachment] : []} />
      <QuietButton
        label={t("files.sentBy", { name, time: shortMoment(sentAtMs) })}
        onClick={() => showFromPanel(place)}
      />
    </div>
  );
}
