import { useEffect, useState } from "react";
import { useChat, useRooms } from "../../ui/chat-context.ts";
import { isDirect, mentionsOf, unreadOf } from "../../ui/format.ts";
import { useStore } from "../../ui/hooks.ts";
import { Icon } from "../../ui/icon.tsx";
import { PrimaryButton, QuietButton } from "../../ui/parts.tsx";
import {
  askPermission,
  choosePush,
  notifySettings,
  pushChoice,
  shouldOffer,
  stopOffering,
} from "./notify-choice.ts";
import { pushStatus } from "./push.ts";
import { pushProblemTexts } from "./push-settings.tsx";
import { t } from "./texts.ts";

/** Offers notifications once there is a reason: the user has written, or was written to. */
export function NotifyPrompt() {
  const { client } = useChat();
  const [isShown, setShown] = useState(false);
  const [isAccepted, setAccepted] = useState(false);
  const push = useStore(pushStatus);
  const canPush = push === "ready";
  const isAddressed = useRooms().rooms.some(
    (room) => (isDirect(room) ? unreadOf(room) : mentionsOf(room)) > 0,
  );
  useEffect(() => {
    if (isAddressed) setShown(shouldOffer(canPush));
    return client.onOutbox(({ kind }) => kind === "committed" && setShown(shouldOffer(canPush)));
  }, [client, isAddressed, canPush]);
  useEffect(() => notifySettings.subscribe(() => shouldOffer(canPush) || setShown(false)));
  if (isAccepted && (push === "blocked" || push === "refused")) {
    return (
      <div className="banner offer">
        <Icon name="bell" />
        <span role="alert">{pushProblemTexts()[push]}</span>
        <QuietButton label={t("push.dismiss")} onClick={() => setAccepted(false)} />
      </div>
    );
  }
  if (!isShown) return null;
  const answer = (isWanted: boolean) => () => {
    stopOffering();
    setShown(false);
    setAccepted(isWanted);
    if (canPush && !pushChoice()) choosePush(isWanted);
    if (isWanted) void askPermission();
  };
  return (
    <div className="banner offer">
      <Icon name="bell" />
      <span role="status">{t(canPush ? "push.offer" : "notify.offer")}</span>
      <PrimaryButton label={t("notify.allow")} onClick={answer(true)} />
      <QuietButton label={t("notify.decline")} onClick={answer(false)} />
    </div>
  );
}
