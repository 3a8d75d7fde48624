// Commands that send and change messages.
import type { OutboxItem } from "@parley/client";
import { pc } from "@parley/platform/colours";
import type { ParleyError, Reaction } from "@parley/protocol";
import { destination, messageOf, roomTitle } from "../../connect/rooms.ts";
import { filesOf, saveFile, uploadPath } from "../../features/file-transfer.ts";
import { forwardable, forwardOf } from "../../features/forwarding.ts";
import { editMessage } from "../../features/history.ts";
import { emojiOf, noSuchEmoji } from "../../text/emoji.ts";
import { messageLine, printable } from "../../text/format.ts";
import type { Chat } from "../chat.ts";
import { command, splitQuoted } from "../slash.ts";
import { typedFile, typedFolder } from "../typed-path.ts";

export const MESSAGE_COMMANDS = [
  command("/reply N TEXT", "reply to message N", (chat, args) =>
    chat.send(args.rest || args.fail(), { replyToSeq: args.seq }),
  ),
  command("/forward N ROOM [TEXT]", "forward message N to a room or @name", async (chat, args) => {
    const [to, comment] = splitQuoted(args.rest || args.fail());
    const message = await forwardable(chat.client, chat.roomId, args.seq);
    const room = await destination(chat.client, to);
    const { body, files } = await forwardOf(chat.client, message, comment);
    const confirm = () => chat.note(`forwarded to ${printable(roomTitle(room))}`);
    chat.send(body, { files }, room.id).committed.then(confirm, () => {});
  }),
  command("/attach FILE [TEXT]", "send a file; quote names with spaces", async (chat, args) => {
    const [path, text] = typedFile(args.all || args.fail());
    const { roomId } = chat;
    // Scripts rely on their files arriving byte for byte.
    const file = await uploadPath(chat.client, path, { keepsCameraData: !process.stdin.isTTY });
    chat.send(text, { files: [file] }, roomId);
  }),
  command("/save N [FOLDER]", "download the files of message N", async (chat, { seq, rest }) => {
    for (const file of await filesOf(chat.client, chat.roomId, seq)) {
      chat.note(
        `saved as ${printable(await saveFile(chat.client, file, typedFolder(rest || ".")))}`,
      );
    }
  }),
  command(
    "/thread N [TEXT]",
    "show the thread of message N, or reply in it",
    async (chat, args) => {
      const threadRootSeq = args.seq;
      if (args.rest !== "") return chat.send(args.rest, { threadRootSeq });
      const { root, messages, followed } = await chat.inRoom("thread", { threadRootSeq });
      for (const message of [root, ...messages])
        if (message) chat.print(messageLine(chat.named(message)));
      const seq = messages.at(-1)?.seq ?? 0;
      if (followed === undefined) chat.note(`type /follow ${threadRootSeq} to get new replies`);
      else if (seq > followed.readSeq) await chat.inRoom("markRead", { threadRootSeq, seq });
    },
  ),
  command("/follow N [off]", "follow or unfollow a thread", (chat, args) =>
    chat.inRoom("followThread", { seq: args.seq, follow: !args.is("off", args.rest) }),
  ),
  command("/edit N TEXT", "edit message N", async (chat, args) => {
    const [seq, body] = [args.seq, args.rest || args.fail()];
    await editMessage(chat.client, chat.roomId, seq, body);
  }),
  command(
    "/react N [EMOJI]",
    "toggle a reaction, or see who reacted",
    async (chat, { seq, rest }) => {
      const { reactions = [] } = (await messageOf(chat.client, chat.roomId, seq)) ?? {};
      if (rest === "") return showReactions(chat, seq, reactions);
      const known = await emojiOf(rest);
      const emoji = known ?? rest;
      const add = !reactions.find((one) => one.emoji === emoji)?.accountIds.includes(chat.ownId);
      // Any reaction can be removed, because other clients allow words.
      if (add && known === undefined) throw noSuchEmoji(rest);
      await chat.inRoom("react", { seq, emoji, add });
    },
  ),
  command("/pin N [off]", "pin or unpin message N", (chat, args) =>
    chat.inRoom("pin", { seq: args.seq, pinned: !args.is("off", args.rest) }),
  ),
  command("/delete N …", "delete messages", (chat, args) =>
    chat.inRoom("delete", { seqs: args.all.split(/[\s,]+/).map((word) => args.number(word)) }),
  ),
  command(
    "/unsent [cancel|drop]",
    "list unsent messages, cancel them, or drop failed ones",
    (chat, args) => {
      const { client, book } = chat;
      for (const { clientMessageId } of client.outbox()) {
        if (args.is("drop")) client.dismissFailed(clientMessageId);
        else if (args.is("cancel")) client.cancelSend(clientMessageId);
      }
      const lines = client.outbox().map((item) => {
        const where = book.get(item.roomId) ? pc.dim(`[${book.title(item.roomId)}] `) : "";
        const state = unsentState(item, client.whyUnsent(item.clientMessageId));
        return `${where}${printable(item.body)}  ${state}`;
      });
      chat.list(lines, "no unsent messages");
    },
  ),
];

async function showReactions(chat: Chat, seq: number, reactions: Reaction[]): Promise<void> {
  if (reactions.length === 0) return chat.note(`no reactions to #${seq}`);
  const members = await chat.members();
  const names = new Map(members.map(({ account }) => [account?.id, account?.username ?? ""]));
  for (const { emoji, count, accountIds } of reactions) {
    const known = accountIds.flatMap((id) => names.get(id) ?? []);
    const more = known.length < count ? " …" : "";
    chat.print(`  ${printable(emoji)} ${count}  ${printable(known.join(", "))}${more}`);
  }
}

function unsentState({ failure, withdrawal }: OutboxItem, refusal?: ParleyError): string {
  const waits = refusal === undefined ? "waiting" : `waiting: ${refusal.message}`;
  if (withdrawal === undefined) return failure === undefined ? waits : pc.red(failure.message);
  if (failure === undefined) return "will be deleted after delivery";
  return pc.red(`can't be deleted: ${failure.message}`);
}
