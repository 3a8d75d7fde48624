import { SINCE_0_4_0 } from "@parley/client/browser";
import { useChat, useSupport } from "../../../ui/chat-context.ts";
import { useLoaded } from "../../../ui/hooks.ts";
import { partOnDemand } from "../../../ui/lazy.tsx";

const Notice = partOnDemand(async () => (await import("./on-demand/email-notice.tsx")).EmailNotice);

/** Only somebody whose email address is paused fetches the notice. */
export function PausedEmail() {
  const { client } = useChat();
  const isUpgraded = useSupport(SINCE_0_4_0) === "supported";
  const load = async () => (isUpgraded ? (await client.call("getOwnPerson")).person : undefined);
  const { value: person } = useLoaded(load, isUpgraded);
  return person?.emailPaused && <Notice person={person} />;
}
