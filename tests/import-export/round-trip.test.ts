// A generated chat with renames, deletions and links is the same after export and import, as each
// person sees it.
import { join } from "node:path";
import type { ParleyClient } from "@parley/client";
import { type Message, ParleyError } from "@parley/protocol";
import { mentionedByName, namedIn } from "@parley/protocol/text";
import { expect, test } from "vitest";
import { seededRandom } from "../harness/seeded-random.ts";
import { IS_SOAK, SEED } from "../harness/soak.ts";
import { home } from "./home.ts";

const SEEDS = Array.from({ length: IS_SOAK ? 10 : 1 }, (_, at) => SEED + at);
const STEPS = 160;
const NAMES = ["bob", "cy", "dee", "eve"];
const LINK = /\[(link \d+)\]\((?:http:\/\/[^/]+)?\/r\/(\d+)(?:\/(\d+))?[^)]*\)/g;

type Home = Awaited<ReturnType<typeof home>>;
type Side = "exported" | "imported";

/** The first of the people is the owner. Whatever the chat refuses is simply left out. */
async function live(
  people: readonly ParleyClient[],
  random: (bound: number) => number,
): Promise<void> {
  const pick = <Item>(all: readonly Item[]) => all[random(all.length)] as Item;
  const [owner] = people as [ParleyClient];
  const names = ["ann", ...NAMES.slice(0, people.length - 1)];
  const origin = `http://${owner.state.pages[0]}`;
  const roomIds: number[] = [];
  const sent: { by: ParleyClient; message: Message }[] = [];
  const words = (step: number) => {
    const { roomId = 0, seq = 0 } = pick(sent)?.message ?? {};
    const path = `${pick(["", origin])}/r/${roomId}${random(4) > 0 ? `/${seq}` : ""}`;
    const link = roomId > 0 ? `[link ${step}](${path})` : "";
    return `word${step} ${pick(["", `@${pick(NAMES)}`, "**bold**"])} ${pick(["", link])}`.trim();
  };
  const say = async (by: ParleyClient, step: number, roomId: number, more = {}) => {
    const exact = step % 3 === 0;
    const body = words(step) + (exact ? " ~~40~~35" : "");
    sent.push({ by, message: (await by.send(roomId, { body, exact }, more)).message });
  };
  for (const [at, by] of people.entries()) {
    const roomId =
      (await by.call("createRoom", { name: `room${at}`, visibility: at % 2 ? 2 : 1 })).room?.id ??
      0;
    await by.call("inviteMember", { roomId, username: names[(at + 1) % names.length] ?? "" });
    await say(by, STEPS + at, roomId);
    roomIds.push(roomId);
  }
  roomIds.push((await owner.call("openDirect", { username: "bob" })).room?.id ?? 0);
  await owner.call("saveUserGroup", { name: "crew", add: names.slice(1, 3) });
  await owner.call("setRetention", { roomId: pick(roomIds), hold: true });
  for (let step = 0; step < STEPS; step += 1) {
    const [anybody, { by, message }] = [pick(people), pick(sent)];
    const { roomId, seq, threadRootSeq } = message;
    const rename = async () => {
      const [at, newUsername] = [1 + random(people.length - 1), pick(NAMES)];
      await owner.call("renameAccount", { username: names[at] ?? "", newUsername });
      names[at] = newUsername;
    };
    const act = pick<() => Promise<unknown>>([
      () => say(anybody, step, pick(roomIds)),
      () => say(by, step, roomId, { replyToSeq: seq }),
      () => say(by, step, roomId, { threadRootSeq: threadRootSeq || seq }),
      () => say(anybody, step, roomId, { threadRootSeq: threadRootSeq || seq }),
      () => by.call("edit", { roomId, seq, body: `${message.body} ${words(step)}` }),
      () => by.call("delete", { roomId, seqs: [seq] }),
      () => anybody.call("react", { roomId, seq, emoji: pick(["👍", "🎉"]), add: true }),
      () => anybody.call("followThread", { roomId, seq, follow: random(2) === 0 }),
      () => by.call("inviteMember", { roomId, username: pick(names) }),
      () => by.call("updateRoom", { roomId, name: `room${random(6)}` }),
      rename,
    ]);
    await act().catch((cause) => {
      if (!(cause instanceof ParleyError)) throw cause;
    });
  }
}

/** Without ids and numbers. A message goes by its first word, and an account by its username. */
async function viewOf(
  client: ParleyClient,
  everything: ReadonlyMap<number, Message[]>,
  side: Side,
) {
  const { accounts } = await client.call("listAccounts", {});
  const nameOf = (id: number) => accounts.find((one) => one.id === id)?.username ?? "";
  const wordAt = (roomId: number, seq: number) =>
    everything
      .get(roomId)
      ?.find((one) => one.seq === seq)
      ?.body.split(" ")[0] || undefined;
  const roomAt = (roomId: number) =>
    everything
      .get(roomId)
      ?.find(({ body }) => body)
      ?.body.split(" ")[0];
  const shown = (message: Message) => {
    const { roomId, body, author, sentAtMs, editedAtMs, reactions } = message;
    const ids = mentionedByName(message, nameOf);
    // A link to a deleted message leads nowhere either way.
    const targetOf = (_: string, label: string, room: string, seq?: string) => {
      const target = seq ? wordAt(Number(room), Number(seq)) : roomAt(Number(room));
      return target ? `${label} to ${target}` : label;
    };
    return {
      author,
      sentAtMs,
      editedAtMs,
      body: body.replace(LINK, targetOf),
      exact: message.exact,
      mentioned: namedIn(message, (key) => ids.get(key)).people.map(nameOf),
      quoted: wordAt(roomId, message.replyToSeq),
      root: message.threadRootSeq > 0 && (wordAt(roomId, message.threadRootSeq) ?? "deleted"),
      reactions: reactions.map(({ emoji, accountIds }) => [emoji, ...accountIds.map(nameOf)]),
    };
  };
  const rooms = [];
  for (const { id, name, peer, role, visibility, threads } of (await client.call("listRooms", {}))
    .rooms) {
    const { messages } = await client.call("history", { roomId: id, limit: 200 });
    const visible = messages.filter(({ deleted }) => !deleted);
    // A newcomer may follow a thread of which they see only deleted replies, which no export has.
    // That follow must be gone after the import.
    const visibleRoots = new Set(visible.map(({ seq, threadRootSeq }) => threadRootSeq || seq));
    const followed = threads.filter(
      ({ threadRootSeq }) => side === "imported" || visibleRoots.has(threadRootSeq),
    );
    rooms.push({
      ...{ name: name || peer?.username, role, visibility },
      messages: visible.map(shown),
      follows: followed.flatMap(({ threadRootSeq }) => wordAt(id, threadRootSeq) ?? []),
    });
  }
  return rooms.sort((x, y) => JSON.stringify(x).localeCompare(JSON.stringify(y)));
}

async function viewsOf({ ann }: Home, people: readonly ParleyClient[], side: Side) {
  const { exportId } = await ann.call("beginExport", { everything: true });
  const { rooms } = await ann.call("exportRooms", { exportId });
  const everything = new Map<number, Message[]>();
  for (const roomId of rooms.map(({ room }) => room?.id ?? 0))
    everything.set(roomId, (await ann.call("exportMessages", { exportId, roomId })).messages);
  const { groups } = await ann.call("listUserGroups", {});
  const members = await ann.call("listUserGroupMembers", { groupId: groups[0]?.id ?? 0 });
  return {
    held: rooms.filter(({ hold }) => hold).map(({ room }) => room?.name),
    crew: members.accounts.map(({ username }) => username).sort(),
    views: await Promise.all(people.map((one) => viewOf(one, everything, side))),
  };
}

test.for(SEEDS)("PARLEY_SEED=%i", { timeout: 180_000 }, async (seed) => {
  const [from, to] = [await home(), await home()];
  const before = [from.ann];
  for (const name of NAMES.slice(0, 3)) before.push(await from.person(name));
  await live(before, seededRandom(seed));
  await from.json("export all.zip --all");

  const after = [to.ann];
  for (const one of before.slice(1))
    after.push(await to.person((await one.call("getAccount", {})).account?.username ?? ""));
  await to.json(`import slack ${join(from.folder, "all.zip")} --yes --no-files`);
  const expected = await viewsOf(from, before, "exported");
  expect(JSON.stringify(expected)).toMatch(/link \d+ to word/);
  expect(await viewsOf(to, after, "imported")).toEqual(expected);
});
