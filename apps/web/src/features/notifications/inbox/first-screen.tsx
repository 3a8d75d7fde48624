// Part of the welcome page. It gives way to the inbox if anything is addressed to the user.

import { SINCE_0_3_0 } from "@parley/client/browser";
import { useEffect, useState } from "react";
import type { Chat } from "../../../chat/chat.ts";
import { useChat, useRooms, useSupport } from "../../../ui/chat-context.ts";
import { useIsPhone, useWindowEvent } from "../../../ui/hooks.ts";
import { isDialogOpen } from "../../../ui/modal.tsx";
import { Button } from "../../../ui/parts.tsx";
import { correct, goToView, hasMoved } from "../../../ui/route.ts";
import { isDue } from "../../messages/scheduled/state.ts";
import { t } from "./texts.ts";
import { hasUnreadMessages } from "./unread-rooms.tsx";
import { useWaiting } from "./waiting.ts";

/**
 * A phone's installed app is seldom loaded anew. Coming back after this long is like opening it.
 */
const AWAY_MS = 30 * 60 * 1000;

export function FirstScreen() {
  const isPhone = useIsPhone();
  const { count, hasReactions } = useWaiting();
  const isListed = useSupport(SINCE_0_3_0) === "supported";
  const isWaiting = count > 0 || hasReactions;
  useEffect(() => {
    if (isListed && isWaiting && !isPhone) showInbox();
  }, [isListed, isWaiting, isPhone]);
  return isPhone ? isListed && <OnOpening /> : <CatchUpOffer />;
}

/** On a phone this address is also the list of rooms, which must stay once somebody uses it. */
function OnOpening(): null {
  const chat = useChat();
  const [openings, setOpenings] = useState(hasMoved() ? 0 : 1);
  const [hiddenAtMs, setHiddenAtMs] = useState(Number.POSITIVE_INFINITY);
  useWindowEvent("visibilitychange", () => {
    if (document.visibilityState === "hidden") setHiddenAtMs(Date.now());
    else if (Date.now() - hiddenAtMs > AWAY_MS) setOpenings(openings + 1);
  });
  useEffect(() => {
    if (openings === 0) return;
    const unused = new AbortController();
    const { signal } = unused;
    addEventListener("pointerdown", () => unused.abort(), { signal });
    void hasUnread(chat, signal).then((is) => is && !signal.aborted && showInbox());
    return () => unused.abort();
  }, [chat, openings]);
  return null;
}

/** The stored rooms may be a day old, so this asks the servers. */
async function hasUnread({ client }: Chat, signal: AbortSignal): Promise<boolean> {
  try {
    const [activity, later] = await Promise.all([
      client.call("listActivity", { unreadOnly: true, pageSize: 1 }, { signal }),
      client.call("listLater", {}, { signal }),
    ]);
    return activity.items.length > 0 || later.items.some(isDue);
  } catch {
    return false;
  }
}

/** The welcome page also stands behind an invite, whose address must stay. */
function showInbox(): void {
  if (location.pathname !== "/" || isDialogOpen()) return;
  correct({ view: "inbox", roomId: 0, seq: 0, thread: 0 });
}

export function CatchUpOffer() {
  const count = useRooms().rooms.filter(hasUnreadMessages).length;
  if (count === 0) return null;
  return (
    <p className="catch-up-offer">
      <span>{t("inbox.unreadRooms", { count })}</span>
      <Button label={t("inbox.catchUp")} onClick={() => goToView("catch-up")} />
    </p>
  );
}
