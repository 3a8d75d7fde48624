// Slash commands, named as in the terminal chat.
import { inviteSecretIn, type Room, RoomVisibility, typedStatus } from "@parley/client/browser";
import type { Chat } from "../../chat/chat.ts";
import { type PlainKey, t } from "../../text/t.ts";
import { confirm } from "../../ui/confirm.tsx";
import { withEmoji } from "../../ui/emoji/with-emoji.ts";
import { firstSign, isDirect, personName, plainName, shortMoment } from "../../ui/format.ts";
import { type Closable, Modal } from "../../ui/modal.tsx";
import type { Dialog, OpenDialog } from "../../ui/open-dialog.ts";
import { enterRoom, goTo } from "../../ui/route.ts";
import { openConversation, plainPattern } from "../people/find-people.ts";
import { PersonDialog } from "../people/person-dialog.tsx";
import type { Note } from "./draft.ts";

interface Context {
  readonly chat: Chat;
  readonly room: Room;
  readonly open: OpenDialog;
  readonly anchor: Element | undefined;
}

/** A string result is shown to the user. */
type Run = (context: Context, ...args: string[]) => unknown;

/** The groups of the pattern are the arguments. */
const SYNTAX = {
  none: [/^$/],
  any: [/^(.*)$/],
  off: [/^(?:on|(off))?$/i, "args.off"],
  name: [/^#?(.+)$/, "args.name"],
  newRoom: [/^#?(.+?)( private)?$/i, "args.newRoom"],
  text: [/^(.*)$/, "args.text"],
  person: [/^@?(\S+)$/, "args.person"],
  // "ann, bob is leaving" must not reach bob. Completion leaves a space before the comma.
  // "@ann @bob hi" could be meant for one or for both.
  peopleText: [/^([^\s,]+(?: ?,(?: +@)?[^\s,]+)*)(?:\s+([^\s,@].*))?$/s, "args.peopleText"],
  status: [/^(.*)$/, "args.status"],
} as const;

const STATUS_MS_DEFAULT = 24 * 60 * 60_000;
const EMOJI = /\p{ExtPict}|\p{RI}|\u20e3/u;
const LISTED_MAX = 30;
const ECHOED_MAX = 40;

function command(name: string, syntax: keyof typeof SYNTAX, about: PlainKey, run: Run) {
  const [pattern, args] = SYNTAX[syntax];
  return { name, pattern, args, about, run };
}

function opens(dialog: Dialog): Run {
  return ({ open }, text) => open(dialog, text);
}

function prefers(flag: "muted" | "starred"): Run {
  return async ({ chat, room }, off) => {
    await chat.client.call("setRoomPreference", { roomId: room.id, [flag]: !off });
    return t("command.saved");
  };
}

export const COMMANDS = [
  command("help", "none", "command.help", opens(Help)),
  command("dm", "peopleText", "command.dm", async ({ chat: { client } }, names, text) => {
    const { room } = await openConversation(client, names.match(/[^\s,@]+/g) ?? [names]);
    const roomId = room?.id ?? 0;
    if (text !== "") {
      const { stored, committed } = client.enqueue(roomId, await withEmoji(text));
      // The message's row shows the outcome.
      committed.catch(() => {});
      await stored;
    }
    goTo(roomId);
  }),
  command("join", "name", "command.join", join),
  command("invite", "person", "command.invite", async ({ chat, room }, username) => {
    const { member } = await chat.client.call("inviteMember", { roomId: room.id, username });
    return t("members.isIn", { name: member?.account ? personName(member.account) : username });
  }),
  command("search", "text", "command.search", opens("search")),
  command("saved", "none", "command.savedList", opens("saved")),
  command("my-status", "status", "command.myStatus", setStatus),
  command("topic", "text", "command.topic", async ({ chat, room }, topic) => {
    if (topic === "") return room.topic || t("command.noTopic");
    const change = topic.toLowerCase() === "off" ? { clearTopic: true } : { topic };
    await chat.client.call("updateRoom", { roomId: room.id, ...change });
    return t("command.saved");
  }),
  command("mute", "off", "command.mute", prefers("muted")),
  command("leave", "none", "members.leave", async ({ chat, room }) => {
    if (isDirect(room)) return t("command.cantLeave");
    const title = t("members.confirmLeave", { room: plainName(room.name) });
    if (!(await confirm({ title, action: t("members.leave") }))) return;
    await chat.client.call("leaveRoom", { roomId: room.id });
  }),
  command("create", "newRoom", "command.create", ({ chat }, name, isPrivate) => {
    const visibility = RoomVisibility[`ROOM_VISIBILITY_${isPrivate ? "PRIVATE" : "PUBLIC"}`];
    return enterRoom(chat.client.call("createRoom", { name, visibility }));
  }),
  command("rename", "name", "command.rename", ({ chat, room }, name) =>
    chat.client.call("updateRoom", { roomId: room.id, name }),
  ),
  command("star", "off", "command.star", prefers("starred")),
  command("who", "none", "command.who", ({ chat, room }) => {
    const names = chat.people.of(room.id).slice(0, LISTED_MAX).map(personName);
    return [...names, ...(room.memberCount > names.length ? ["…"] : [])].join(", ");
  }),
  command("whois", "person", "command.whois", async ({ chat, open, anchor }, username) => {
    const { account } = await chat.client.call("getAccount", { username });
    if (account === undefined) return;
    const card = { accountId: account.id, name: personName(account), anchor };
    open(({ onClose }) => <PersonDialog {...card} onClose={onClose} />);
  }),
  command("pins", "none", "command.pins", opens("pins")),
  command("rooms", "none", "command.rooms", opens("directory")),
  command("name", "name", "command.name", async ({ chat }, displayName) => {
    await chat.client.call("updateProfile", { displayName });
    return t("command.saved");
  }),
  // Other chats set a status this way.
  command("status", "any", "command.status", (context, text) =>
    text ? setStatus(context, text) : context.open("cluster"),
  ),
];

/** Without an exact match, the directory shows similar rooms. */
async function join({ chat: { client, sync }, open }: Context, name: string): Promise<void> {
  const inviteSecret = inviteSecretIn(name);
  if (inviteSecret !== undefined) return enterRoom(client.call("joinRoom", { inviteSecret }));
  const isNamed = (room: Room) => room.name.toLowerCase() === name.toLowerCase();
  const joined = sync.rooms.getSnapshot().rooms.find(isNamed);
  if (joined) return goTo(joined.id);
  const { rooms } = await client.call("listRooms", { pattern: plainPattern(name), public: true });
  const roomId = rooms.find(isNamed)?.id;
  return roomId ? enterRoom(client.call("joinRoom", { roomId })) : open("directory", name);
}

async function setStatus({ chat, open }: Context, typed: string) {
  if (typed === "") return open("status");
  const { words: phrase, durationMs } = typedStatus(typed);
  // A time alone must not clear the status.
  if (phrase === "" && durationMs !== undefined) return open("status");
  const words = await withEmoji(phrase);
  const emoji = EMOJI.test(firstSign(words)) ? firstSign(words) : "";
  const status = {
    emoji,
    text: words.slice(emoji.length).trim(),
    durationMs: durationMs ?? STATUS_MS_DEFAULT,
  };
  const { account } = await chat.client.call("setStatus", status);
  return account?.status
    ? t("status.saved", { when: shortMoment(account.status.untilMs) })
    : t("status.cleared");
}

export function usageOf({ name, args }: ReturnType<typeof command>): string {
  return args ? `/${name} ${t(args)}` : `/${name}`;
}

/** Rejects if the servers refuse it. */
export async function runCommand(line: string, context: Context): Promise<Note> {
  const [, word = "", rest = ""] = /^(\S+)\s*(.*)$/s.exec(line.trim()) ?? [];
  const found = COMMANDS.find(({ name }) => `/${name}` === word.toLowerCase());
  const args = found?.pattern.exec(rest);
  if (!found || !args) {
    const text = found
      ? t("command.usage", { usage: usageOf(found) })
      : t("command.unknown", { word: word.slice(0, ECHOED_MAX) });
    return { kind: "unknownCommand", text };
  }
  const result = await found.run(context, ...args.slice(1).map((arg = "") => arg));
  return { kind: "done", text: typeof result === "string" ? result : "" };
}

function Help({ onClose }: Closable) {
  return (
    <Modal title={t("command.title")} onClose={onClose}>
      <dl className="commands">
        {COMMANDS.map((one) => (
          <div key={one.name}>
            <dt dir="ltr">{usageOf(one)}</dt>
            <dd className="soft">{t(one.about)}</dd>
          </div>
        ))}
      </dl>
      <small>{t("command.escape")}</small>
    </Modal>
  );
}
