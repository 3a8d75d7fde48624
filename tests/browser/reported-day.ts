// The day that a team reported: somebody comes back to 30 rooms and 400 unread messages, of which
// three direct messages, three mentions and three threads are meant for her.
import type { ParleyClient } from "@parley/client";
import { createRooms, inTurns } from "./sdk-person.ts";
import type { Stage } from "./stage.ts";

const ROOMS =
  `acct-acme acct-globex acct-initech alerts backend-guild billing books ci customer-love
  data design engineering frontend-guild hiring incidents infra leads legal marketing mobile
  office-berlin office-lisbon product random releases sales security support travel watercooler`.split(
    /\s+/,
  );

const CHATTER = [
  "Deploy 412 is out.",
  "Has anybody seen the flaky login test again?",
  "I'll pick that up after lunch.",
  "The build is green again.",
  "Notes from the planning are in the usual place.",
  "Looks good to me 👍",
  "Can we move the review to Thursday?",
];

/** One of the nine. */
export interface Addressed {
  /** The end of its text, which no other message has. */
  readonly words: string;
  /** The address that shows it. */
  readonly path: string;
}

export interface ReportedDay {
  /** Signed in, for `stage.browserOf`. */
  readonly maya: ParleyClient;
  /** Tom, Priya and Jonas, who wrote everything. */
  readonly colleagues: readonly ParleyClient[];
  readonly roomIds: ReadonlyMap<string, number>;
  readonly addressed: readonly Addressed[];
}

/** The direct messages are the oldest of all, as when they were missed. */
export async function reportedDay(stage: Stage): Promise<ReportedDay> {
  const person = async (displayName: string): Promise<ParleyClient> => {
    const client = await stage.client(displayName.replace(/ .*/, "").toLowerCase());
    await client.call("updateProfile", { displayName });
    return client;
  };
  const [maya, tom, priya, jonas] = await Promise.all([
    person("Maya Costa"),
    person("Tom Okafor"),
    person("Priya Nair"),
    person("Jonas Weber"),
  ]);
  const colleagues = [tom, priya, jonas];
  const ids = await createRooms(maya, ROOMS);
  const roomIds = new Map(ROOMS.map((name, at) => [name, ids[at] ?? 0]));
  const idOf = (name: string): number => roomIds.get(name) ?? 0;
  const busy = ["alerts", "design", "engineering", "incidents", "product", "random", "support"];
  await Promise.all(
    colleagues.map((one) => inTurns(busy, (name) => one.call("joinRoom", { roomId: idOf(name) }))),
  );

  const addressed: Addressed[] = [];
  const tell = async (who: ParleyClient, roomId: number, words: string, start = "", root = 0) => {
    const { message } = await who.send(roomId, start + words, { threadRootSeq: root });
    addressed.push({ words, path: `/r/${roomId}/${message.seq}${root ? `?thread=${root}` : ""}` });
  };
  const direct = async (who: ParleyClient, words: string) => {
    const { room } = await who.call("openDirect", { username: "maya" });
    await tell(who, room?.id ?? 0, words);
  };
  const mention = (who: ParleyClient, name: string, words: string) =>
    tell(who, idOf(name), words, "@maya ");
  const thread = async (who: ParleyClient, name: string, question: string, words: string) => {
    const { message } = await maya.send(idOf(name), question);
    await tell(who, idOf(name), words, "", message.seq);
  };
  const chatter = (name: string, count: number) =>
    Promise.all(
      Array.from({ length: count }, (_, n) =>
        colleagues[n % 3]?.send(idOf(name), CHATTER[n % CHATTER.length] ?? ""),
      ),
    );

  await Promise.all([
    direct(tom, "Production is down. Can you look at the load balancer?"),
    direct(priya, "Do you have ten minutes for the offer letter?"),
    direct(jonas, "I left the keys on your desk."),
  ]);
  await Promise.all([
    thread(priya, "design", "Which of the two icons should we ship?", "The round one, clearly."),
    thread(jonas, "product", "Is the launch still on the 14th?", "Yes, legal has signed off."),
    thread(tom, "incidents", "Who writes the post-mortem?", "I'll have a draft by Friday."),
    chatter("engineering", 120),
    chatter("alerts", 60),
  ]);
  await Promise.all([
    mention(tom, "engineering", "could you review the migration before five?"),
    mention(priya, "support", "Globex is asking about their invoice again."),
    mention(jonas, "random", "are you coming to the climbing wall?"),
  ]);
  await Promise.all([chatter("engineering", 126), chatter("alerts", 60), chatter("random", 25)]);

  return { maya, colleagues, roomIds, addressed };
}
