import { OwnNotifications } from "@parley/client/browser";
import { perChat } from "../../chat/per-chat.ts";

/** The account's notification settings. It loads them itself, so it may start late. */
export const notificationsOf = perChat(({ client, sync }) => {
  const own = new OwnNotifications(client);
  sync.onEvents((events) => {
    for (const event of events) own.apply(event);
  });
  sync.onReset(() => void own.load());
  if (!sync.isReloading) void own.load();
  return own;
});
