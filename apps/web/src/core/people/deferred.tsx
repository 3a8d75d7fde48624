import { withEmoji } from "../../ui/emoji/with-emoji.ts";
import { personName } from "../../ui/format.ts";
import { goTo } from "../../ui/route.ts";
import type { CommandContext, DeferredAdditions } from "../feature.ts";
import { BlockedPeople } from "./blocked-people.tsx";
import { openConversation } from "./find-people.ts";
import { PersonDialog } from "./person-dialog.tsx";
import { t } from "./texts.ts";

export const additions: DeferredAdditions = {
  commands: [
    {
      rank: 10,
      name: "dm",
      syntax: "peopleText",
      about: () => t("command.dm"),
      run: message,
    },
    {
      rank: 140,
      name: "whois",
      syntax: "person",
      about: () => t("command.whois"),
      run: showProfile,
    },
  ],
  settings: [{ rank: 90, group: "general", View: BlockedPeople }],
};

async function message({ chat: { client }, exact }: CommandContext, names: string, text: string) {
  const { room } = await openConversation(client, names.match(/[^\s,@]+/g) ?? [names]);
  const roomId = room?.id ?? 0;
  if (text !== "") {
    const { stored, committed } = client.enqueue(roomId, { body: await withEmoji(text), exact });
    // The message's row shows the outcome.
    committed.catch(() => {});
    await stored;
  }
  goTo(roomId);
}

async function showProfile({ chat, open, anchor }: CommandContext, username: string) {
  const { account } = await chat.client.call("getAccount", { username });
  if (account === undefined) return;
  const card = { accountId: account.id, name: personName(account), anchor };
  open(({ onClose }) => <PersonDialog {...card} onClose={onClose} />, { isOfRoom: true });
}
