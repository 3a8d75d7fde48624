import type { Room } from "@parley/client/browser";
import { useEffect, useRef, useState } from "react";
import { ThreadNews } from "../../features/threads/thread-links.tsx";
import { t } from "../../text/t.ts";
import { Boundary, DialogBoundary, WentWrong } from "../../ui/boundary.tsx";
import { useChat } from "../../ui/chat-context.ts";
import { isDirect, roomName } from "../../ui/format.ts";
import { useAction } from "../../ui/hooks.ts";
import { lazyPart } from "../../ui/lazy.tsx";
import { Alert, Button, QuietButton } from "../../ui/parts.tsx";
import { goTo, type Route } from "../../ui/route.ts";
import { Conversation } from "../messages/conversation.tsx";
import { useTimeline } from "../messages/place.ts";
import { RoomMark } from "../rooms/room-mark.tsx";
import type { PanelTab } from "../rooms/room-panel.tsx";
import { RoomHeader } from "./room-header.tsx";

const RoomPanel = lazyPart(async () => (await import("../rooms/room-panel.tsx")).RoomPanel);
const ThreadPanel = lazyPart(
  async () => (await import("../../features/threads/thread-panel.tsx")).ThreadPanel,
);

export function RoomPage({ room, seq, thread }: Omit<Route, "roomId"> & { readonly room: Room }) {
  const chat = useChat();
  const { run, problem, dismiss } = useAction();
  const field = useRef<HTMLTextAreaElement>(null);
  const timeline = useTimeline(room, seq, thread);
  // biome-ignore lint/correctness/useExhaustiveDependencies: reload when the member count changes
  useEffect(() => chat.people.load(room.id), [chat, room.id, room.memberCount]);
  // The panel and a thread share one place.
  const [tab, setTab] = useState<PanelTab>();
  if (thread > 0 && tab !== undefined) setTab(undefined);
  const closePanel = () => setTab(undefined);
  const togglePanel = (wanted: PanelTab) => {
    if (thread > 0) goTo(room.id);
    setTab(wanted === tab ? undefined : wanted);
  };
  const closeThread = () => {
    goTo(room.id);
    field.current?.focus();
  };
  const brokenThread = (again: () => void) => (
    <WentWrong onAgain={again}>
      <QuietButton label={t("room.closeThread")} onClick={closeThread} />
    </WentWrong>
  );
  return (
    <div className="room-and-thread" data-thread={thread > 0}>
      <section className="room-page" aria-label={roomName(room, chat.accountId)}>
        <RoomHeader room={room} run={run} onPanel={togglePanel} />
        <Alert text={problem} onDismiss={dismiss} />
        <Conversation
          {...timeline}
          field={field}
          empty={<EmptyRoom room={room} onInvite={() => togglePanel("members")} />}
        >
          <ThreadNews room={room} openThread={thread} />
        </Conversation>
      </section>
      <Boundary key={thread} instead={brokenThread}>
        {thread > 0 && <ThreadPanel room={room} rootSeq={thread} seq={seq} onClose={closeThread} />}
      </Boundary>
      {tab && (
        <DialogBoundary key={tab} onClose={closePanel}>
          <RoomPanel room={room} tab={tab} onClose={closePanel} />
        </DialogBoundary>
      )}
    </div>
  );
}

function EmptyRoom({ room, onInvite }: { readonly room: Room; readonly onInvite: () => void }) {
  const { accountId } = useChat();
  return (
    <div className="empty-room">
      <RoomMark room={room} />
      <p>{t(room.peer?.id === accountId ? "list.emptyNotes" : "list.empty")}</p>
      {!isDirect(room) && <Button label={t("list.invite")} onClick={onInvite} />}
    </div>
  );
}
