import { type Message, type Room, RoomEvents } from "@parley/client/browser";
import { useEffect, useLayoutEffect } from "react";
import { perChat } from "../../../chat/per-chat.ts";
import type { DeferredAdditions } from "../../../core/feature.ts";
import { useListed } from "../../../core/messages/listed.ts";
import { useChat } from "../../../ui/chat-context.ts";
import { isDirect } from "../../../ui/format.ts";
import { useStore } from "../../../ui/hooks.ts";
import { EventLine } from "./event-line.tsx";

export const additions: DeferredAdditions = {
  afterMessage: [{ rank: 20, View: AfterMessage }],
  beforeMessages: [{ rank: 10, View: AtStart }],
};

/** Where many messages in a row were deleted, only the last of their events are shown. */
const LINES_MAX = 8;

const eventsOf = perChat(({ client, sync }) => new RoomEvents(client, sync));

/** Deleted messages have no rows, so it has their events too. */
function AfterMessage({ message }: { readonly message: Message }) {
  const { room, threadRootSeq, messages, atEnd } = useListed();
  if (threadRootSeq > 0 || isDirect(room)) return null;
  const { seq, sentAtMs } = message;
  const next = messages.find((one) => one.seq > seq);
  const toSeq = next ? next.seq - 1 : atEnd ? Math.max(seq, room.lastSeq) : seq;
  return <Lines roomId={room.id} fromSeq={seq} toSeq={toSeq} sinceMs={sentAtMs} />;
}

function AtStart({ room, beforeSeq }: { readonly room: Room; readonly beforeSeq: number }) {
  const place = { roomId: room.id, sinceMs: 0 };
  if (isDirect(room)) return null;
  return (
    <>
      <Lines {...place} fromSeq={0} toSeq={0} />
      <Lines {...place} fromSeq={room.hiddenUpToSeq + 1} toSeq={beforeSeq - 1} />
    </>
  );
}

type LinesProps = Readonly<Record<"roomId" | "fromSeq" | "toSeq" | "sinceMs", number>>;

function Lines({ roomId, fromSeq, toSeq, sinceMs }: LinesProps) {
  const events = eventsOf(useChat());
  const changes = useStore(events);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a change may have outdated them
  useEffect(() => events.want(roomId, fromSeq, toSeq), [events, changes, roomId, fromSeq, toSeq]);
  const shown = events.of(roomId, fromSeq, toSeq).slice(-LINES_MAX);
  const { endGroup } = useListed();
  const hasLines = shown.length > 0;
  useLayoutEffect(() => {
    if (hasLines) endGroup(fromSeq);
  }, [hasLines, endGroup, fromSeq]);
  return shown.map((event) => (
    <EventLine key={`${event.afterSeq}:${event.kind}`} event={event} sinceMs={sinceMs} />
  ));
}
