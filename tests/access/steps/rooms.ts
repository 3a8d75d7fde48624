// Rooms, their members and their invite links.

import { type CreateInviteRequest, type JoinRoomRequest, RoomHistory } from "@parley/protocol";
import { isPublic } from "../../../packages/chat/src/state/access.ts";
import type { AccountRow, RoomRow } from "../../../packages/chat/src/state/tables.ts";
import { Breach, type Company, type Secret } from "../company.ts";
import { type Session, signedIn } from "../tries.ts";
import { fileWith } from "./any-write.ts";

import type { Step } from "./turn.ts";

function checkNoGuest({ guest }: AccountRow, done: unknown): void {
  if (guest && done) throw new Breach("P12: a guest manages a room");
}

export async function say(company: Company, roomId: number, token: string): Promise<void> {
  const body = `@room ${company.audiences.newMarker()}`;
  await company.call("send", { roomId, body, clientMessageId: body }, token);
}

async function openHistory(company: Company, { token }: Session, roomId: number) {
  await company.call("updateRoom", { roomId, history: RoomHistory.ROOM_HISTORY_OPEN }, token);
}

export async function makeInvite(
  company: Company,
  { person, account, token }: Session,
  request: Partial<CreateInviteRequest>,
) {
  const value = company.newSecret();
  if (await company.call("createInvite", { ...request, secret: value }, token))
    company.secrets.push({
      kind: "invite",
      person,
      accountId: 0,
      roomId: request.roomId,
      value,
      issuerId: account.id,
    });
}

export async function remove(
  company: Company,
  { account, token }: Session,
  { roomId, ban }: { roomId: number; ban: boolean },
  { id, username }: AccountRow,
) {
  const isIn = ({ accountId }: Secret) => company.rows.memberRow(roomId, accountId)?.role;
  const theirs = company.secrets.filter((one) => one.issuerId === id && isIn(one));
  const done = await company.call("removeMember", { roomId, username, ban }, token);
  checkNoGuest(account, done);
  if (!done || isPublic(company.rows.room(roomId) as RoomRow)) return;
  for (const secret of theirs) secret.barredFrom?.add(roomId);
  // They know the room's invite links, and can hand one to their bot.
  const invites = company.secrets.filter(({ kind }) => kind === "invite" && ban);
  for (const { value } of theirs.filter(({ kind }) => kind === "bot token"))
    for (const invite of invites)
      await company.call("joinRoom", { roomId, inviteSecret: invite.value }, value);
}

/** A newcomer wants to read what was said before. */
export async function join(company: Company, session: Session, request: Partial<JoinRoomRequest>) {
  const { room } = (await company.call("joinRoom", request, session.token)) ?? {};
  if (room?.role === 3) await openHistory(company, session, room.id);
}

export const ROOM_STEPS = {
  async "send a file"(turn, company) {
    const { roomId, token } = turn.inRoom();
    const marker = company.audiences.newMarker();
    await company.call("upload", fileWith(marker), token);
    await company.call("send", { roomId, clientMessageId: marker, clientFileIds: [marker] }, token);
  },
  async "hold a poll"(turn, company) {
    const { roomId, token } = turn.inRoom();
    const marker = company.audiences.newMarker();
    const poll = { question: marker, options: [marker, "no"], anonymous: turn.oneIn(2) };
    const seq = (await company.call("createPoll", { roomId, ...poll }, token))?.message?.seq ?? 1;
    for (const voter of [token, turn.session().token])
      await company.call("vote", { roomId, seq, options: [1] }, voter);
    if (turn.oneIn(2)) await company.call("closePoll", { roomId, seq }, token);
  },
  createRoom(turn, company) {
    const marker = company.audiences.newMarker();
    const request = { name: marker, topic: marker, visibility: turn.of([1, 2, 2] as const) };
    return company.call("createRoom", request, turn.session().token);
  },
  async openDirect(turn, company) {
    const [{ username }, { token }] = [turn.account(), turn.session()];
    const { room } = (await company.call("openDirect", { username }, token)) ?? {};
    if (room) await say(company, room.id, token);
  },
  "say something"(turn, company) {
    const { roomId, token } = turn.inRoom();
    return say(company, roomId, token);
  },
  async inviteMember(turn, company) {
    const [{ roomId, token }, { username, id }] = [turn.inRoom(), turn.account(() => true)];
    if (!(await company.call("inviteMember", { roomId, username }, token))) return;
    for (const secret of company.secrets)
      if (secret.accountId === id) secret.barredFrom?.delete(roomId);
  },
  removeMember(turn, company) {
    const { roomId, ...session } = turn.inRoom();
    return remove(company, session, { roomId, ban: turn.of([true, false]) }, turn.account());
  },
  async setRole(turn, company) {
    const { roomId, token } = turn.inRoom();
    const request = { roomId, username: turn.account().username, role: turn.of([2, 3] as const) };
    await company.call("setRole", request, token);
  },
  joinRoom(turn, company) {
    const [session, { id: roomId }] = [turn.session(), turn.room()];
    const invites = company.secrets.filter(({ kind }) => kind === "invite");
    const inviteSecret = turn.of([...invites, undefined])?.value;
    return join(company, session, inviteSecret ? { inviteSecret } : { roomId });
  },
  "open a room's history"(turn, company) {
    const { roomId, ...session } = turn.inRoom();
    return openHistory(company, session, roomId);
  },
  leaveRoom(turn, company) {
    const { roomId, token } = turn.inRoom();
    return company.call("leaveRoom", { roomId }, token);
  },
  async deleteRoom(turn, company) {
    const { roomId, account, token } = turn.inRoom();
    checkNoGuest(account, await company.call("deleteRoom", { roomId }, token));
  },
  createInvite(turn, company) {
    const { roomId, ...session } = turn.inRoom();
    return makeInvite(company, session, { roomId, guest: turn.of([undefined, true]) });
  },
  async register(turn, company) {
    const [invite, password] = [turn.secret(({ kind }) => kind === "invite"), company.newSecret()];
    const [person, { name: username }] = [turn.of([invite.person, turn.person()]), turn.person()];
    const reply = await company.call("register", {
      username,
      password,
      inviteSecret: invite.value,
    });
    signedIn(company, person, "invite", reply);
    if (reply?.account)
      company.secrets.push({
        kind: "password",
        person,
        accountId: reply.account.id,
        value: password,
      });
  },
} satisfies Record<string, Step>;
