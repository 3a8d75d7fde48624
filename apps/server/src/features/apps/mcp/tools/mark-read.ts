// The tool that marks messages as read. Each answer of the other tools has a `given`: a short text
// that encodes which messages and notices (inbox items such as a reaction) it held. With `given`,
// only those are marked, and the messages linked in `targets`. Without it, whole targets are.
import type { ActivityItem, Room } from "@parley/protocol";
import * as z from "zod";
import { Given } from "../given.ts";
import { linkToMessage, type Place, parseLink } from "../links.ts";
import { findMessage } from "../messages.ts";
import {
  applyMarks,
  type Choice,
  keyOf,
  listUnreadItems,
  type Marks,
  placesOf,
  planMarks,
  unreadPositionsIn,
} from "../read-marks.ts";
import { findRoom, formatRoomName } from "../rooms.ts";
import { tool, unlessEmpty } from "../tool.ts";
import type { ToolCall } from "../tool-call.ts";
import { ToolError } from "../tool-error.ts";
import { LINE } from "./arguments.ts";
import { KINDS } from "./inbox.ts";

const TARGETS_MAX = 50;
const GIVEN_CHARACTERS_MAX = 4_096;
const LISTED_MAX = 50;
const HOW_TO_NAME =
  "Only what an answer gave you whole is marked. Pass the `given` of each answer that the user has seen. Read the rest first, with `inbox`, `thread`, or `history` with `unread`, and tell the user about it.";

/** Either a whole room with its threads, or one room or thread up to a message. */
interface Target {
  readonly roomId: number;
  readonly upTo?: Place;
}

export const markRead = tool({
  name: "mark_read",
  title: "Mark as read",
  description:
    "Marks as read, on all of the user's devices, what earlier answers gave you: pass their `given`. What came later, or was `cut` or left out, stays unread. " +
    "Others may see read receipts, so do it only when asked. A room that the user has `marked_unread` stays so until they open it.",
  effect: "replaces",
  needs: ["markRead", "history"],
  input: z.strictObject({
    given: z
      .array(z.string().trim().max(GIVEN_CHARACTERS_MAX))
      .max(TARGETS_MAX)
      .optional()
      .describe("The `given` of each answer to mark. `targets` and `inbox` narrow that down."),
    targets: z
      .array(LINE.min(1))
      .max(TARGETS_MAX)
      .optional()
      .describe(
        "Rooms and conversations (`#name`, `@username`), with their threads, or a message's link for its room or thread up to there. Without `given`, this also clears what nobody has seen, so do that only if the user asks for all of it.",
      ),
    inbox: z.boolean().optional().describe("The inbox's items, but not its `unread_rooms`."),
  }),
  async run({ given: texts, targets: names = [], inbox: wantsInbox = false }, call) {
    if (wantsInbox && !call.may("listInbox"))
      throw new ToolError("PERMISSION_DENIED", "A bot has no inbox. Give `targets`.");
    const given = new Given();
    for (const text of texts ?? []) if (text !== "") given.addFormatted(text, call.accountId);
    if (!texts?.some(Boolean) && names.length === 0 && !wantsInbox)
      throw new ToolError("INVALID_ARGUMENT", "Pass an answer's `given`, or name `targets`.");
    // All are found first, so that a wrong name changes nothing.
    const targets: Target[] = [];
    for (const name of names) targets.push(await findTarget(call, name));
    for (const { upTo } of targets) if (upTo) given.addMessage(upTo);
    // `given` alone marks all that it holds. `targets` and `inbox` narrow it down.
    if (targets.length === 0 && !wantsInbox)
      targets.push(...given.roomIds.map((roomId) => ({ roomId })));
    const unread = await listUnreadItems(call);
    const takesAnyNotice = wantsInbox || names.length === 0;
    const choice = choose(given, targets, wantsInbox ? unread : [], takesAnyNotice);
    // An empty list comes from a client whose answers had no whole message, and must clear nothing.
    const marks = await (texts !== undefined
      ? planMarks(call, choice, unread)
      : planWholeMarks(call, targets, unread));
    await applyMarks(call, marks);
    return await describeOutcome(call, marks, targets, wantsInbox);
  },
});

async function findTarget(call: ToolCall, name: string): Promise<Target> {
  const { id: roomId, role } = await findRoom(call, name);
  if (!role) throw new ToolError("NOT_A_MEMBER", `The user has not joined "${name}".`);
  const place = parseLink(call, name);
  if (place === undefined || place.seq === 0) return { roomId };
  const { seq, threadRootSeq } = await findMessage(call, place);
  return { roomId, upTo: { roomId, seq, threadRootSeq } };
}

function isTargeted(targets: readonly Target[], place: Place): boolean {
  return targets.some(({ roomId, upTo }) => {
    if (roomId !== place.roomId) return false;
    return !upTo || (upTo.threadRootSeq === place.threadRootSeq && place.seq <= upTo.seq);
  });
}

function coversRoom(targets: readonly Target[], roomId: number): boolean {
  return targets.some((target) => target.roomId === roomId && !target.upTo);
}

/** Chooses the given messages and notices that are in one of the targets or inbox items. */
function choose(
  given: Given,
  targets: readonly Target[],
  items: readonly ActivityItem[],
  takesAnyNotice: boolean,
): Choice {
  const inItems = new Set(items.flatMap(placesOf).map(keyOf));
  return {
    lastSeqIn: (roomId) => given.lastSeqIn(roomId),
    hasMessage: (place) =>
      given.hasMessage(place.roomId, place.seq) &&
      (inItems.has(keyOf(place)) || isTargeted(targets, place)),
    hasNotice: ({ roomId, noticeId }) =>
      given.hasNotice(noticeId) && (takesAnyNotice || coversRoom(targets, roomId)),
  };
}

/** Without `given`, the targets are cleared on purpose, as by the page's _Mark as read_. */
async function planWholeMarks(
  call: ToolCall,
  targets: readonly Target[],
  unread: readonly ActivityItem[],
): Promise<Marks> {
  const rooms = await call.ownRooms();
  const positions = targets.flatMap(({ roomId, upTo }) => {
    if (upTo) return upTo;
    const room = rooms.find(({ id }) => id === roomId);
    if (!room?.lastSeq) return [];
    const rootSeqs = new Set([0, ...unreadPositionsIn(room).map((one) => one.threadRootSeq)]);
    return [...rootSeqs].map((threadRootSeq) => ({ roomId, threadRootSeq, seq: room.lastSeq }));
  });
  // These inbox messages stay unread whatever the read position is, so each is marked singly.
  const singles = unread
    .flatMap((item) => (item.needsMark ? placesOf(item) : []))
    .filter((place) => isTargeted(targets, place));
  const notices = unread.filter((item) => item.noticeId > 0 && coversRoom(targets, item.roomId));
  return { positions, singles, notices, messages: [] };
}

async function describeOutcome(
  call: ToolCall,
  marks: Marks,
  targets: readonly Target[],
  wantsInbox: boolean,
): Promise<object> {
  const rooms = await call.listOwnRooms();
  const items = await listUnreadItems(call);
  const describePlace = placeDescriber(call, rooms);
  const roomIds = new Set([...targets, ...marks.messages].map(({ roomId }) => roomId));
  const touched = rooms.filter(({ id }) => roomIds.has(id));
  const positions = touched.flatMap(unreadPositionsIn);
  const nowRead = describeMarks(call, marks, describePlace);
  const isUnfinished =
    (wantsInbox && items.length > 0) ||
    items.flatMap(placesOf).some((place) => isTargeted(targets, place)) ||
    // A position is the last message read, so the first unread one follows it.
    positions.some((position) => isTargeted(targets, { ...position, seq: position.seq + 1 }));
  return {
    // False only if nothing was marked although something is still unread.
    marked: nowRead.length > 0 || !isUnfinished,
    now_read: nowRead,
    still_unread: {
      inbox: items.slice(0, LISTED_MAX).map((item) => ({
        kind: KINDS[item.kind],
        ...describePlace(item),
        unread: item.unreadCount,
      })),
      rooms: positions.map((one) => ({ ...describePlace(one), unread: one.unreadCount })),
      cut: items.length > LISTED_MAX ? `only ${LISTED_MAX} items; see \`inbox\`` : undefined,
    },
    still_marked_unread: unlessEmpty(
      touched.filter((one) => one.markedSeq > 0).map(formatRoomName),
    ),
    unread_inbox_items: call.may("listInbox") ? items.length : undefined,
    note: isUnfinished ? HOW_TO_NAME : undefined,
  };
}

type DescribePlace = (place: Omit<Place, "seq">) => object;

function placeDescriber(call: ToolCall, rooms: readonly Room[]): DescribePlace {
  const names = new Map(rooms.map((room) => [room.id, formatRoomName(room)]));
  return ({ roomId, threadRootSeq: seq }) => ({
    room: names.get(roomId),
    in_thread: seq > 0 ? linkToMessage(call, { roomId, seq, threadRootSeq: 0 }) : undefined,
  });
}

/** One entry for each room, each thread, and each inbox notice, such as a reaction. */
function describeMarks(call: ToolCall, marks: Marks, describePlace: DescribePlace): object[] {
  const { messages, positions, notices } = marks;
  const toKey = ({ roomId, threadRootSeq }: Place): string => `${roomId}/${threadRootSeq}`;
  const counted = Map.groupBy(messages, toKey);
  const bySeq = [...positions, ...messages].sort((one, other) => one.seq - other.seq);
  const lasts = new Map(bySeq.map((place) => [toKey(place), place]));
  return [
    ...[...lasts].map(([key, last]) => ({
      ...describePlace(last),
      messages: counted.get(key)?.length,
      last: linkToMessage(call, last),
    })),
    ...notices.map((item) => ({ kind: KINDS[item.kind], ...describePlace(item) })),
  ];
}
