// Answers are remembered for two days (P2), and many show people. What somebody renames, clears or
// deletes must not live on there. So an answer is kept without names and statuses, and a retry
// gets the present ones.
import type { Account, Codec, Invite, Room, RoomMember } from "@parley/protocol";
import type { ChatState } from "../state/state.ts";
import { accountView } from "../state/views.ts";
import { STATE_VERSION_0_3_0 } from "../state-version.ts";

/** The fields through which the answer of a write can show people. */
interface Answer {
  readonly account?: Account;
  readonly member?: RoomMember;
  readonly invite?: Invite;
  readonly room?: Room;
}

const NAMELESS = { username: "", displayName: "", status: undefined };

export function withoutNames(
  state: ChatState,
  codec: Codec<Answer>,
  response: Uint8Array,
): Uint8Array {
  if (state.stateVersion < STATE_VERSION_0_3_0) return response;
  const answer = codec.decode(response);
  const people = peopleIn(answer);
  for (const person of people) Object.assign(person, NAMELESS);
  return people.length === 0 ? response : codec.encode(answer).finish();
}

export function withPresentNames(
  state: ChatState,
  codec: Codec<Answer>,
  kept: Uint8Array,
): Uint8Array {
  const answer = codec.decode(kept);
  const nameless = peopleIn(answer).filter(({ username }) => username === "");
  for (const person of nameless) {
    const row = state.account(person.id);
    if (row === undefined) {
      // A group's stand-in, which is named after the others.
      person.username = answer.room?.group?.others.map(({ username }) => username).join() ?? "";
    } else {
      const { username, displayName, status, deleted } = accountView(row);
      Object.assign(person, { username, displayName, status, deleted });
    }
  }
  return nameless.length === 0 ? kept : codec.encode(answer).finish();
}

/** A group's stand-in comes last. */
function peopleIn({ account, member, invite, room }: Answer): Account[] {
  const people = [account, member?.account, invite?.maker, room?.group?.others, room?.peer];
  return people.flatMap((one) => one ?? []);
}
