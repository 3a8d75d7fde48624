import { useEffect, useState } from "react";
import { chooseNotify, notifyChoice, shouldOffer, stopOffering } from "../../chat/notify-choice.ts";
import { t } from "../../text/t.ts";
import { useChat, useRooms } from "../common/chat-context.ts";
import { isDirect, mentionsOf, unreadOf } from "../common/format.ts";
import { Icon } from "../common/icon.tsx";
import { PrimaryButton, QuietButton } from "../common/parts.tsx";

/** Offers notifications once there is a reason: the user has written, or was written to. */
export function NotifyPrompt() {
  const { client } = useChat();
  const [isShown, setShown] = useState(false);
  const isAddressed = useRooms().rooms.some(
    (room) => (isDirect(room) ? unreadOf(room) : mentionsOf(room)) > 0,
  );
  useEffect(() => {
    if (isAddressed) setShown(shouldOffer());
    return client.onOutbox(({ kind }) => kind === "committed" && setShown(shouldOffer()));
  }, [client, isAddressed]);
  if (!isShown) return null;
  const answer = (isWanted: boolean) => () => {
    stopOffering();
    setShown(false);
    if (isWanted) void chooseNotify(notifyChoice());
  };
  return (
    <div className="banner notify-prompt">
      <Icon name="bell" />
      <span role="status">{t("notify.offer")}</span>
      <PrimaryButton label={t("notify.allow")} onClick={answer(true)} />
      <QuietButton label={t("notify.decline")} onClick={answer(false)} />
    </div>
  );
}
