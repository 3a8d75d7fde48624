import { newSecret, type Room } from "@parley/client/browser";
import { useWhyNot } from "../../../core/composer/why-not.ts";
import type { DeferredAdditions } from "../../../core/feature.ts";
import { useChat } from "../../../ui/chat-context.ts";
import { IconButton, type IconName } from "../../../ui/icon.tsx";
import { useTeam } from "./state.ts";
import { t } from "./texts.ts";

const CAMERA: IconName = { name: "camera", outline: "M3 6.5h12.5v11H3zM15.5,10.5,21,7.5v9l-5.5-3" };

export const additions: DeferredAdditions = {
  background: [{ rank: 5, View: () => void useTeam() }],
  roomButtons: [{ rank: 3, View: CallButton }],
};

/** Each call gets a name that nobody can guess, and the room is told of it. */
function CallButton({ room }: { readonly room: Room }) {
  const { client } = useChat();
  const address = useTeam()?.meetingUrl;
  if (useWhyNot(room, 0) || !address) return null;
  const start = () => {
    const url = address.replaceAll("{id}", newSecret().replace(/[_-]/g, "").toLowerCase());
    window.open(url, "_blank", "noreferrer");
    // A message that fails shows that in its own row.
    client.send(room.id, `${t("call.join")} ${url}`).catch(() => {});
  };
  return <IconButton icon={CAMERA} label={t("call.start")} onClick={start} />;
}
