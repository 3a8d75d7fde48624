// Part of the welcome page. It gives way to the inbox if anything is addressed to the user.
import { useEffect, useState } from "react";
import { useChat } from "../../../ui/chat-context.ts";
import { useIsPhone, useWindowEvent } from "../../../ui/hooks.ts";
import { isDialogOpen } from "../../../ui/modal.tsx";
import { correct, hasMoved } from "../../../ui/route.ts";
import { inboxOf, useInbox } from "./state.ts";

/**
 * A phone's installed app is seldom loaded anew. Coming back after this long is like opening it.
 */
const AWAY_MS = 30 * 60 * 1000;

/** On a phone this address is also the list of rooms, which must stay once somebody uses it. */
export function FirstScreen(): null {
  const inbox = inboxOf(useChat());
  const { badge, hasReactions, status } = useInbox();
  const [isOpening, setIsOpening] = useState(!hasMoved());
  const [hiddenAtMs, setHiddenAtMs] = useState(Number.POSITIVE_INFINITY);
  useWindowEvent("pointerdown", () => setIsOpening(false));
  useWindowEvent("visibilitychange", () => {
    if (document.visibilityState === "hidden") setHiddenAtMs(Date.now());
    else if (Date.now() - hiddenAtMs > AWAY_MS) {
      inbox.reload();
      setIsOpening(true);
    }
  });
  if (isOpening && status === "caught-up") setIsOpening(false);
  const givesWay = (!useIsPhone() || isOpening) && (badge > 0 || hasReactions);
  useEffect(() => {
    if (givesWay) showInbox();
  }, [givesWay]);
  return null;
}

/** The welcome page also stands behind an invite, whose address must stay. */
function showInbox(): void {
  if (location.pathname !== "/" || isDialogOpen()) return;
  correct({ view: "inbox", roomId: 0, seq: 0, thread: 0 });
}
