import { type Room, SINCE_0_5_0 } from "@parley/client/browser";
import { botCommandsIn } from "../../../core/composer/bot-commands.ts";
import { useWhyNot } from "../../../core/composer/why-not.ts";
import type { CommandContext, DeferredAdditions, ListPlace } from "../../../core/feature.ts";
import { useSupport } from "../../../ui/chat-context.ts";
import { partOnDemand } from "../../../ui/lazy.tsx";
import { MenuEntry } from "../../../ui/menu-entry.tsx";
import { type OpenDialog, useOpenDialog } from "../../../ui/open-dialog.ts";
import { POLL } from "./icon.ts";
import { t } from "./texts.ts";

const Dialog = partOnDemand(async () => (await import("./on-demand/index.ts")).PollDialog);

export const additions: DeferredAdditions = {
  roomMenu: [{ rank: 8, View: PollItem }],
  commands: [{ rank: 56, name: "poll", syntax: "lines", about: () => t("poll.create"), run }],
};

function openDialog(open: OpenDialog, place: ListPlace, text = ""): void {
  open(({ onClose }) => <Dialog place={place} text={text} onClose={onClose} />);
}

/** A bot's command of this name goes first. */
async function run(context: CommandContext, text = ""): Promise<unknown> {
  const ofBots = await botCommandsIn(context.chat, context.room.id);
  const ofBot = ofBots.find(({ name }) => name === "poll");
  return ofBot ? ofBot.run(context, text) : openDialog(context.open, context, text);
}

function PollItem({ room }: { readonly room: Room }) {
  const open = useOpenDialog();
  const whyNot = useWhyNot(room, 0);
  if (useSupport(SINCE_0_5_0) !== "supported" || whyNot) return null;
  const select = () => openDialog(open, { room, threadRootSeq: 0 });
  return <MenuEntry icon={POLL} label={t("poll.create")} onSelect={select} />;
}
