// The bounds of the search. Within a family, every state is tried in every order.
import type { DamageBounds } from "./damage.ts";
import type { HISTORIES } from "./histories.ts";
import type { ORDERS } from "./orders.ts";
import type { Ending } from "./story.ts";

export interface Family extends DamageBounds {
  /** Its group, its history, and what sets it apart from others of that history. */
  readonly name: string;
  readonly history: keyof typeof HISTORIES;
  readonly endings: readonly Ending[];
  readonly orders: readonly (keyof typeof ORDERS)[];
}

/** What a family does unless it says otherwise. Entry 1 is mostly applied for good. */
const USUAL = {
  endings: ["power cut"],
  blows: ["flip"],
  fromIndex: 2,
  chats: ["oldest"],
  orders: ["together"],
} as const;

function family(name: `${string}/${Family["history"]}${string}`, bounds: Partial<Family>): Family {
  const history = name.split("/")[1] as Family["history"];
  return { ...USUAL, ...bounds, name, history };
}

const CRASHES: readonly Ending[] = ["kill", "power cut"];
const BOTH_BLOWS = { blows: ["flip", "zero"] } as const;
const MIXED_CHATS = { chats: ["oldest", "newest"] } as const;
const EVERY_BLOW = { blows: ["flip", "flip the stamp of", "zero"] } as const;
const ANY_CHAT = { chats: ["oldest", "newest", "lost"] } as const;
const LATE = { orders: ["together", "majorities and candidates"] } as const;
const KILLED = { orders: ["kills"] } as const;

/** Every set of flipped bits in three logs of four entries, with chat files of one age. */
const PATTERNS = (
  ["one-term", "two-terms", "one-lags", "leader-ahead", "deposed-leader"] as const
).flatMap((history) =>
  [1, 3, 5].map((applied) =>
    family(`patterns/${history}/applied-${applied}`, {
      endings: CRASHES,
      chats: [applied],
      orders: ["together", "candidates"],
    }),
  ),
);

/** In CI: fixed members. */
const TERMS = [
  family("terms/leader-ahead", { endings: CRASHES, orders: ["together", "majorities"] }),
  family("terms/two-terms", { faultsMax: 4 }),
  family("terms/two-terms/chats", { chats: [1, 3], fromIndex: 3, faultsMax: 4 }),
  family("terms/long-stale-log", { faultsMax: 3, orders: ["candidates"] }),
  family("terms/one-lags", { faultsMax: 3, orders: ["majorities", "kills"] }),
  family("terms/replaced", { faultsMax: 3 }),
  family("terms/replaced-by-fewer", { fromIndex: 3, chats: ["oldest", "lost"], faultsMax: 4 }),
  family("terms/two-branches", { ...BOTH_BLOWS, fromIndex: 4, orders: ["candidates"] }),
  family("terms/figure-8", {
    fromIndex: 4,
    faultsMax: 2,
    orders: ["together", "majorities", "majorities and kills"],
  }),
  family("terms/figure-8/zeros", { ...LATE, blows: ["zero"], fromIndex: 5 }),
  family("terms/unnoted", { ...BOTH_BLOWS, ...MIXED_CHATS, fromIndex: 4, faultsMax: 2 }),
  family("terms/unnoted/late", {
    blows: ["zero"],
    chats: [3, 4],
    fromIndex: 4,
    orders: ["majorities"],
  }),
  family("terms/unnoted/stamps", { ...EVERY_BLOW, ...LATE, fromIndex: 4, faultsMax: 2 }),
  family("terms/unnoted-ahead", { ...BOTH_BLOWS, fromIndex: 3, endings: CRASHES }),
  family("terms/restarted", { losesSegments: true, faultsMax: 3 }),
];

/** In CI: other numbers of voters, changes of members, witnesses and snapshots. */
const MEMBERS = [
  family("members/lone", { ...BOTH_BLOWS, ...MIXED_CHATS, endings: [...CRASHES, "stop"] }),
  family("members/pair", { ...BOTH_BLOWS, faultsMax: 3 }),
  family("members/four", { fromIndex: 3, faultsMax: 4 }),
  family("members/five", { fromIndex: 4, orders: ["together", "candidates"], faultsMax: 3 }),
  family("members/grown", { chats: [2, 8], faultsMax: 1, orders: ["together", "majorities"] }),
  family("members/grown/chats", { chats: [0, 4, 6, 9], faultsMax: 1 }),
  family("members/grown-to-two", { ...MIXED_CHATS, faultsMax: 3 }),
  family("members/shrunk", { ...MIXED_CHATS, faultsMax: 2 }),
  family("members/installed", { ...MIXED_CHATS, losesSegments: true, faultsMax: 2 }),
  family("members/two-witnesses", { fromIndex: 3, faultsMax: 3, orders: ["together", "kills"] }),
  family("members/shrinking", { faultsMax: 3 }),
  family("members/witness", { fromIndex: 4, chats: ["oldest", "lost"], faultsMax: 3 }),
  family("members/quiet-witness", { faultsMax: 2, orders: ["together", "majorities"] }),
  family("members/compacted", { chats: ["oldest", "lost"], orders: ["together", "majorities"] }),
];

/** For the long run: more kinds of damage at once, and more orders. */
const MIXTURES = [
  family("mixtures/two-terms/votes", {
    ...BOTH_BLOWS,
    fromIndex: 3,
    hitsVotes: true,
    faultsMax: 4,
  }),
  family("mixtures/two-terms/stop", { ...BOTH_BLOWS, fromIndex: 4, endings: ["stop"] }),
  family("mixtures/one-lags/zeros", { ...BOTH_BLOWS, chats: [1, 3], fromIndex: 3 }),
  family("mixtures/deposed-leader/late", { ...LATE, faultsMax: 3 }),
  family("mixtures/deposed-leader/chats", { chats: [1, 3, 4], fromIndex: 3, faultsMax: 3 }),
  family("mixtures/long-stale-log", { ...BOTH_BLOWS, faultsMax: 3, orders: ["candidates"] }),
  family("mixtures/replaced", { ...BOTH_BLOWS, fromIndex: 4, hitsVotes: true, faultsMax: 3 }),
  family("mixtures/replaced/killed", { ...KILLED, fromIndex: 4 }),
  family("mixtures/two-branches/late", { ...BOTH_BLOWS, ...LATE, fromIndex: 4 }),
  family("mixtures/two-branches/killed", { ...KILLED, ...BOTH_BLOWS, fromIndex: 3, faultsMax: 3 }),
  family("mixtures/figure-8", { ...BOTH_BLOWS, ...LATE, fromIndex: 4, faultsMax: 3 }),
  family("mixtures/unnoted", { ...BOTH_BLOWS, ...MIXED_CHATS, fromIndex: 3, faultsMax: 3 }),
  family("mixtures/unnoted-term", { ...EVERY_BLOW, ...MIXED_CHATS, fromIndex: 4, faultsMax: 3 }),
  family("mixtures/restarted", { ...BOTH_BLOWS, ...ANY_CHAT, losesSegments: true, faultsMax: 2 }),
  family("mixtures/restarted/killed", { ...KILLED, losesSegments: true, faultsMax: 3 }),
  family("mixtures/restarted/stop", { losesSegments: true, endings: ["stop"], faultsMax: 4 }),
  family("mixtures/checkpointed", { chats: ["oldest", "lost"], faultsMax: 5 }),
  family("mixtures/compacted", { ...BOTH_BLOWS, ...ANY_CHAT, losesSegments: true }),
  family("mixtures/installed", { ...BOTH_BLOWS, ...ANY_CHAT, losesSegments: true, faultsMax: 3 }),
  family("mixtures/lone-restarted", {
    ...BOTH_BLOWS,
    ...ANY_CHAT,
    hitsVotes: true,
    losesSegments: true,
    faultsMax: 3,
  }),
  family("mixtures/pair", { ...BOTH_BLOWS, ...MIXED_CHATS, orders: ["candidates"], faultsMax: 3 }),
  family("mixtures/four", { ...BOTH_BLOWS, fromIndex: 3, faultsMax: 4 }),
  family("mixtures/four/late", { fromIndex: 4, orders: ["majorities"] }),
  family("mixtures/five", { ...BOTH_BLOWS, fromIndex: 3, faultsMax: 4 }),
  family("mixtures/five/late", { fromIndex: 4, orders: ["majorities"] }),
  family("mixtures/witness", { fromIndex: 3, chats: ["oldest", "lost"], faultsMax: 4 }),
  family("mixtures/witness/killed", { ...KILLED, fromIndex: 4, faultsMax: 3 }),
  family("mixtures/two-witnesses", { ...BOTH_BLOWS, fromIndex: 3, chats: ["oldest", "lost"] }),
  family("mixtures/grown", { fromIndex: 1, faultsMax: 3 }),
  family("mixtures/grown/late", { chats: [2, 8], faultsMax: 2, orders: ["majorities"] }),
  family("mixtures/grown-to-two", { ...BOTH_BLOWS, chats: [0, 4], faultsMax: 3 }),
  family("mixtures/shrunk", { ...BOTH_BLOWS, chats: [1, 3], faultsMax: 3 }),
  family("mixtures/shrinking", { ...BOTH_BLOWS, orders: ["together", "majorities"], faultsMax: 3 }),
];

export const FAMILIES: readonly Family[] = [...TERMS, ...MEMBERS, ...MIXTURES, ...PATTERNS];

/** Those with this name, or with a name that begins with it and a slash. */
export function familiesIn(group: string): Family[] {
  return FAMILIES.filter(({ name }) => `${name}/`.startsWith(`${group}/`));
}
