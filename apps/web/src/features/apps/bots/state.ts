import { Ephemerals } from "@parley/client/browser";
import { perChat } from "../../../chat/per-chat.ts";

export const ephemeralsOf = perChat(({ client, sync }) => {
  const ephemerals = new Ephemerals(client);
  sync.onEvents((events) => {
    for (const { event } of events) {
      if (event?.$case === "message") ephemerals.noteMessage(event.value);
    }
  });
  return ephemerals;
});
