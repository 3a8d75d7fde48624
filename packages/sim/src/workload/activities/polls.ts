// Creating polls, voting in them, and closing them.
import type { Message } from "@parley/protocol";
import type { Activity, Person } from "./person.ts";

const OPTIONS = ["tea", "coffee", "water"];

/** Mostly the room's newest, so that several people meet in it. */
async function somePoll(me: Person, roomId: number): Promise<Message | undefined> {
  const { calls, random } = me;
  const messages = await calls.history(roomId, false, { limit: 30 });
  const newest = messages.findLast(({ poll }) => poll !== undefined);
  if (newest !== undefined && random.chance(0.9)) return newest;
  const lastMs = messages.at(-1)?.sentAtMs;
  return await calls.createPoll(roomId, {
    question: me.text("asks"),
    options: OPTIONS,
    multiple: random.chance(0.5),
    anonymous: random.chance(0.5),
    closesAtMs: lastMs && random.chance(0.4) ? lastMs + random.between(1_000, 10_000) : 0,
  });
}

export const POLLS = {
  async vote(me, roomId) {
    const { calls, client, random } = me;
    const { seq = 0, poll } = (await somePoll(me, roomId)) ?? {};
    if (poll === undefined) return;
    const baseRevision = random.chance(0.7) ? client.seenRevision : 0;
    const newVote = () => {
      const chosen = [1, 2, 3].filter(() => random.chance(0.5));
      const fields = { roomId, seq, options: chosen.slice(poll.multiple ? 0 : -1), baseRevision };
      const requestId = client.uuid7();
      return () => calls.write("vote", fields, requestId);
    };
    const first = newVote();
    // Otherwise its first try is lost, and only the retry below arrives.
    if (random.chance(0.5)) await first();
    await calls.look("getPoll", { roomId, seq });
    await newVote()();
    await first();
    await calls.look("getPoll", { roomId, seq, votersOf: random.int(2) });
    if (random.chance(0.1)) await calls.write("closePoll", { roomId, seq });
  },
} satisfies Record<string, Activity>;
