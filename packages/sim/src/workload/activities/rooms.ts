// What people do with rooms and their members.
import type { Activity, Person } from "./person.ts";

const PUBLIC = 1;
const PRIVATE = 2;
const ROOMS_MAX = 14;
const INVITES_MAX = 6;

async function invite(me: Person, roomId: number): Promise<void> {
  const { username, rooms } = me.other();
  const response = await me.calls.write("inviteMember", { roomId, username });
  if (response !== undefined) rooms.add(roomId);
}

export const ROOMS = {
  "list-rooms": ({ calls, random }) => calls.look("listRooms", { public: random.chance(0.5) }),

  "list-members": ({ calls }, roomId) => calls.members(roomId),

  async "create-room"(me) {
    const { calls, random, people } = me;
    if (people.rooms.length >= ROOMS_MAX) return;
    const visibility = random.chance(0.75) ? PUBLIC : PRIVATE;
    const name = `room ${people.texts++}`;
    const roomId = me.entered(await calls.write("createRoom", { name, visibility }));
    if (roomId === undefined) return;
    people.rooms.push(roomId);
    if (visibility === PUBLIC) people.publicRooms.push(roomId);
  },

  /** In a room of their own, which is deleted afterwards. */
  async meet(me) {
    const { calls, random, people } = me;
    const visibility = random.pick([PUBLIC, PRIVATE] as const);
    const name = `meeting ${people.texts++}`;
    const roomId = me.entered(await calls.write("createRoom", { name, visibility }));
    if (roomId === undefined) return;
    for (let i = 0; i < 2; i++) await invite(me, roomId);
    people.later(me, async () => {
      await calls.write("deleteRoom", { roomId });
      // They don't notice at once.
      people.later(me, () => {
        for (const { rooms } of people.all) rooms.delete(roomId);
      });
    });
  },

  async "open-direct"(me) {
    me.entered(await me.calls.write("openDirect", { username: me.other().username }));
  },

  async "open-group"(me) {
    const usernames = [1, 2, 3].map(() => me.other().username);
    me.entered(await me.calls.write("openGroup", { usernames }));
  },

  async "join-room"(me) {
    const { calls, random, people } = me;
    if (people.publicRooms.length === 0) return;
    me.entered(await calls.write("joinRoom", { roomId: random.pick(people.publicRooms) }));
  },

  async "join-by-link"(me) {
    const inviteSecret = me.people.someSecret(me.random);
    if (inviteSecret !== undefined) me.entered(await me.calls.write("joinRoom", { inviteSecret }));
  },

  "leave-room"({ calls, rooms }, roomId) {
    rooms.delete(roomId);
    return calls.write("leaveRoom", { roomId });
  },

  invite,

  async "invite-by-link"(me, roomId) {
    const { calls, random, people } = me;
    // Shared before it is valid, so an early use is refused.
    const secret = me.newSecret(people.invites, INVITES_MAX);
    const usesMax = random.pick([0, 1, 2]);
    const made = await calls.write("createInvite", {
      roomId,
      secret,
      usesMax,
      ttlMs: me.linkTtlMs(),
    });
    const inviteId = made?.invite?.id;
    if (inviteId === undefined || !random.chance(0.3)) return;
    people.later(me, () => calls.write("revokeInvite", { inviteId }));
  },

  kick: (me, roomId) => me.calls.write("removeMember", { roomId, username: me.other().username }),

  /** For a while. */
  async ban(me, roomId) {
    const { calls, people } = me;
    const { username } = me.other();
    if ((await calls.write("removeMember", { roomId, username, ban: true })) === undefined) return;
    await calls.members(roomId, true);
    people.later(me, () => calls.write("inviteMember", { roomId, username }));
  },

  "mute-member"(me, roomId) {
    const { username } = me.other();
    const muted = me.random.chance(0.6);
    const durationMs = muted ? me.random.pick([0, 1_000, 15_000]) : 0;
    return me.calls.write("muteMember", { roomId, username, muted, durationMs });
  },

  "set-role"(me, roomId) {
    const { username } = me.other();
    return me.calls.write("setRole", { roomId, username, role: me.random.between(1, 2) as 1 | 2 });
  },

  "update-room"({ calls, people }, roomId) {
    const number = people.texts++;
    return calls.write("updateRoom", { roomId, name: `room ${number}`, topic: `topic ${number}` });
  },

  "open-history": ({ calls, random }, roomId) =>
    calls.write("updateRoom", { roomId, history: random.between(1, 2) as 1 | 2 }),

  "set-pinning": ({ calls, random }, roomId) =>
    calls.write("setPinning", { roomId, membersPin: random.chance(0.7) }),

  /** Rarely, because private rooms exercise more rules. */
  async "turn-public"({ calls, random }, roomId) {
    if (!random.chance(0.3)) return;
    const visibility = random.pick([PUBLIC, PRIVATE, PRIVATE] as const);
    await calls.write("updateRoom", { roomId, visibility });
  },

  prefer({ calls, random }, roomId) {
    const yes = random.chance(0.5);
    const markedSeq = yes ? random.between(1, 20) : 0;
    const wanted = random.pick([{ starred: yes }, { muted: yes }, { markedSeq }]);
    return calls.write("setRoomPreference", { roomId, ...wanted });
  },
} satisfies Record<string, Activity>;
