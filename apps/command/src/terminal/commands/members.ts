// Commands about a room's members.
import { bannedFrom } from "@parley/client";
import { LIMITS } from "@parley/protocol";
import {
  INVITE_DAYS_DEFAULT,
  inviteDays,
  inviteLines,
  inviteTable,
  makeInvite,
} from "../../features/invites.ts";
import { ROLE_NAMES, ROLES } from "../../features/moderation.ts";
import { memberLines, muteTime } from "../../features/rooms.ts";
import { printable } from "../../text/format.ts";
import { command, splitFirst } from "../slash.ts";

export const MEMBER_COMMANDS = [
  command("/who", "list this room's members", async (chat) =>
    chat.list(memberLines(chat.client, await chat.members())),
  ),
  command("/invite ACCOUNT", "add someone to this room", (chat, { username }) =>
    chat.inRoom("inviteMember", { username }),
  ),
  command(
    "/invite-link [DAYS] [USES]",
    "create an invite link; 0 = no limit",
    async (chat, args) => {
      const days = args.first ? args.parsed(args.first, inviteDays) : INVITE_DAYS_DEFAULT;
      const uses = args.number(splitFirst(args.rest)[0] || "0", LIMITS.inviteUsesMax, 0);
      const { path } = await makeInvite(chat.client, chat.roomId, { days, uses });
      chat.print(...inviteLines(chat.client, path, chat.signIn.tls !== undefined));
    },
  ),
  command("/invite-links [revoke ID]", "list or revoke invite links", async (chat, args) => {
    if (args.choice(["revoke"])) {
      await chat.client.call("revokeInvite", { inviteId: args.number(args.rest) });
      chat.note("invite link revoked");
    } else chat.print(...inviteTable((await chat.inRoom("listInvites")).invites));
  }),
  command("/kick ACCOUNT [ban]", "remove or ban someone", (chat, args) =>
    chat.inRoom("removeMember", { username: args.username, ban: args.is("ban", args.rest) }),
  ),
  command("/banned", "list banned people; /invite lifts a ban (admins)", async (chat) => {
    const lines = memberLines(chat.client, await bannedFrom(chat.client, chat.roomId));
    chat.list(lines, "no one is banned");
  }),
  command(
    "/mute-member ACCOUNT [TIME|off]",
    "mute someone, e.g. for 90m, 2h or 7d (admins)",
    async (chat, args) => {
      const { username, rest: time } = args;
      const muted = !args.is("off", time);
      const forMs = muted && time !== "" ? args.parsed(time.replace(/^for\s/i, ""), muteTime) : 0;
      await chat.inRoom("muteMember", { username, muted, durationMs: forMs });
      chat.note(`${username} ${muted ? "can't" : "can"} post here`);
    },
  ),
  command(
    "/role ACCOUNT member|admin|owner",
    "change someone's role (owners)",
    async (chat, args) => {
      const { username } = args;
      const name = ROLE_NAMES.find((one) => args.is(one, args.rest));
      if (name === undefined) return chat.warn(`Choose a role: ${ROLE_NAMES.join(", ")}.`);
      await chat.inRoom("setRole", { username, role: ROLES[name] });
      chat.note(`${printable(username)} now has the ${name} role`);
    },
  ),
];
