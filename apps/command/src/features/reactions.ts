// Reactions to messages.

import type { Reaction } from "@parley/protocol";
import { inRoom } from "../connect/kinds.ts";
import { messageOf } from "../connect/lookups.ts";
import { MESSAGE } from "../connect/options.ts";
import { argument, type Commands, flag } from "../framework/entry.ts";
import type { ChatParts } from "../terminal/parts.ts";
import { slash } from "../terminal/slash.ts";
import { emojiOf, noSuchEmoji } from "../text/emoji.ts";
import { printable } from "../text/format.ts";
import { reactionsText } from "../text/messages.ts";

export const commands: Commands = {
  react: inRoom({
    help: "add or remove a reaction",
    takes: {
      seq: MESSAGE,
      typed: argument("<emoji>", "an emoji or its name, e.g. tada"),
      remove: flag("--remove", "remove the reaction"),
    },
    async check({ typed, remove }) {
      // A reaction added with another client can be removed, even if it is unknown here.
      if (!remove && (await emojiOf(typed)) === undefined) throw noSuchEmoji(typed);
    },
    async run({ seq, typed, remove }, { call, print, roomId }) {
      const emoji = (await emojiOf(typed)) ?? typed;
      const reply = await call("react", { roomId, seq, emoji, add: !remove });
      print(reply, `#${seq} has ${reactionsText(reply.reactions) || "no reactions"}.`);
    },
  }),
};

export const slashCommands = [
  slash(
    "/react N [EMOJI]",
    "toggle a reaction, or see who reacted",
    async ({ client, open, out, ownId }, { seq, rest }) => {
      const { reactions = [] } = (await messageOf(client, open.require().id, seq)) ?? {};
      if (rest === "") return showReactions({ open, out }, seq, reactions);
      const known = await emojiOf(rest);
      const emoji = known ?? rest;
      const add = !reactions.find((one) => one.emoji === emoji)?.accountIds.includes(ownId());
      // Any reaction can be removed, because other clients allow words.
      if (add && known === undefined) throw noSuchEmoji(rest);
      await open.call("react", { seq, emoji, add });
    },
  ),
];

async function showReactions(
  { open, out }: Pick<ChatParts, "open" | "out">,
  seq: number,
  reactions: Reaction[],
): Promise<void> {
  if (reactions.length === 0) return out.note(`no reactions to #${seq}`);
  const members = await open.members();
  const names = new Map(members.map(({ account }) => [account?.id, account?.username ?? ""]));
  for (const { emoji, count, accountIds } of reactions) {
    const known = accountIds.flatMap((id) => names.get(id) ?? []);
    const more = known.length < count ? " …" : "";
    out.print(`  ${printable(emoji)} ${count}  ${printable(known.join(", "))}${more}`);
  }
}
