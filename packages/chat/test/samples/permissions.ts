// The usual answers to "who may call it?". A sample names one, and overrides what differs.
import type { Reason } from "@parley/protocol";

export type Outcome = "ok" | Reason;

/** For a call that is about no room, by the role in the instance. The guest does not know nina. */
export type ByRole = Readonly<Record<"guest" | "member" | "admin" | "owner", Outcome>>;

/** What somebody gets who is in both the public and the private room. */
export type MemberOutcome = Outcome | { readonly public: Outcome; readonly private: Outcome };

/**
 * For a call about a room. Its message 2 is by the owner or the blocker, and 3 is a reply to that.
 * The same person has made the poll 4. Paul is a member, and nina is not.
 */
export interface InRoom {
  readonly stranger: Outcome;
  readonly banned: Outcome;
  readonly muted: MemberOutcome;
  readonly member: MemberOutcome;
  readonly admin: MemberOutcome;
  readonly owner: MemberOutcome;
  /** In a direct room with somebody who has blocked the caller. */
  readonly blocked: Outcome;
  readonly guest: MemberOutcome;
  /** An admin of the instance who is outside the public room. */
  readonly moderator: Outcome;
}

export function outcomeIn(room: "public" | "private", outcome: MemberOutcome): Outcome {
  return typeof outcome === "string" ? outcome : outcome[room];
}

export function everybodyGets(outcome: Outcome): ByRole {
  return { guest: outcome, member: outcome, admin: outcome, owner: outcome };
}

export const EVERYBODY: ByRole = everybodyGets("ok");
export const MEMBERS: ByRole = { ...EVERYBODY, guest: "PERMISSION_DENIED" };
export const ADMINS: ByRole = { ...MEMBERS, member: "PERMISSION_DENIED" };
export const OWNER: ByRole = { ...ADMINS, admin: "PERMISSION_DENIED" };
export const ONLY_BOTS: ByRole = everybodyGets("PERMISSION_DENIED");

export const ROOM_READERS: InRoom = {
  stranger: "ok",
  banned: "BANNED",
  muted: "ok",
  member: "ok",
  admin: "ok",
  owner: "ok",
  blocked: "ok",
  guest: "ok",
  moderator: "ok",
};
export const ROOM_MEMBERS: InRoom = {
  ...ROOM_READERS,
  stranger: "NOT_A_MEMBER",
  moderator: "NOT_A_MEMBER",
};
export const ROOM_WRITERS: InRoom = { ...ROOM_MEMBERS, muted: "MUTED", blocked: "BLOCKED" };
export const ROOM_ADMINS: InRoom = {
  ...ROOM_MEMBERS,
  muted: "PERMISSION_DENIED",
  member: "PERMISSION_DENIED",
  blocked: "DIRECT_ROOM",
  guest: "PERMISSION_DENIED",
};
export const ROOM_AND_INSTANCE_ADMINS: InRoom = { ...ROOM_ADMINS, moderator: "ok" };
