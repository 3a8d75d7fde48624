// Invite links.
import { invitePath, inviteSecretIn, newSecret, type ParleyClient } from "@parley/client";
import { UsageError } from "@parley/platform/usage-error";
import { type Invite, LIMITS } from "@parley/protocol";
import type { Caller } from "../connect/connection.ts";
import { signedIn } from "../connect/kinds.ts";
import { ownRoom } from "../connect/rooms.ts";
import { fromOne, UNIT_MS, wholeNumber, wholeUnits } from "../framework/arguments.ts";
import { argument, type Commands, option } from "../framework/entry.ts";
import { printable, shortTime } from "../text/format.ts";
import { formatTable } from "../text/table.ts";

export const INVITE_DAYS_DEFAULT = 7;
export const inviteDays = wholeUnits("days", 0, LIMITS.inviteTtlMsMax / UNIT_MS.d);

export const commands: Commands = {
  "invite-link": signedIn({
    help: "create an invite link, which also lets people sign up",
    takes: {
      room: argument(
        "[room]",
        "room name or id; the instance owner can omit it for a sign-up link",
      ),
      days: option("--days <n>", "days until it expires; 0 = never", inviteDays).or(
        INVITE_DAYS_DEFAULT,
      ),
      uses: option(
        "--uses <n>",
        "maximum uses; 0 = no limit",
        wholeNumber(0, LIMITS.inviteUsesMax),
      ).or(0),
    },
    async run({ room, days, uses }, connected) {
      const { client, trust, print } = connected;
      const roomId = room === undefined ? 0 : (await ownRoom(connected, room)).id;
      const made = await makeInvite(connected, roomId, { days, uses });
      print(made, inviteLines(client, made.path, trust !== undefined));
    },
  }),

  "invite-links": signedIn({
    help: "list your invite links, or all links to a room you manage",
    takes: { room: argument("[room]", "room name or id") },
    async run({ room }, connected) {
      const roomId = room === undefined ? 0 : (await ownRoom(connected, room)).id;
      const reply = await connected.call("listInvites", { roomId });
      connected.print(reply, inviteTable(reply.invites));
    },
  }),

  "revoke-invite": signedIn({
    help: "revoke an invite link",
    takes: { inviteId: argument("<id>", "its id in the list", fromOne) },
    async run({ inviteId }, { call, print }) {
      const reply = await call("revokeInvite", { inviteId });
      print(reply, `Invite link ${inviteId} revoked.`);
    },
  }),
};

export function inviteSecretOf(link: string): string {
  const secret = inviteSecretIn(link);
  if (secret === undefined) {
    throw new UsageError("That isn't an invite link. It should end in /join# and a long code.");
  }
  return secret;
}

/** 0 days or uses means no limit. `path` follows any node's address, and can't be shown again. */
export async function makeInvite(
  caller: Caller,
  roomId: number,
  { days, uses }: { readonly days: number; readonly uses: number },
): Promise<{ readonly path: string; readonly invite: Invite | undefined }> {
  const secret = newSecret();
  const request = { roomId, secret, ttlMs: days * UNIT_MS.d, usesMax: uses };
  const { invite } = await caller.call("createInvite", request);
  return { path: invitePath(secret), invite };
}

export function inviteLines(client: ParleyClient, path: string, isSecure: boolean): string[] {
  return [
    "Anyone with this link can join. Copy it now; you won't see it again:",
    linkLine(client, path, isSecure),
  ];
}

/** The link, at one of the nodes that serve the page. */
export function linkOf(client: ParleyClient, path: string, isSecure: boolean): string | undefined {
  const [page] = client.state.pages;
  if (page === undefined) return undefined;
  // A `public_url` has its own scheme.
  return page.includes("://") ? page + path : `${isSecure ? "https" : "http"}://${page}${path}`;
}

export function linkLine(client: ParleyClient, path: string, isSecure: boolean): string {
  return `  ${linkOf(client, path, isSecure) ?? `${path} (append this to the web app's address)`}`;
}

export function inviteTable(invites: readonly Invite[]): readonly string[] {
  if (invites.length === 0) return ["No invite links."];
  return formatTable(invites, [
    ["id", ({ id }) => id, "right"],
    ["to", ({ roomId, roomName }) => (roomId === 0 ? "the instance" : printable(roomName))],
    ["by", ({ maker }) => printable(maker?.username ?? "?")],
    ["used", ({ useCount, usesMax }) => (usesMax ? `${useCount}/${usesMax}` : useCount), "right"],
    ["until", ({ expiresAtMs }) => (expiresAtMs === 0 ? "no expiry" : shortTime(expiresAtMs))],
  ]);
}
