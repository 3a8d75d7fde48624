// Holds the errors that the .proto files list for each chat operation against what it really does.
// Every operation is asked by many people, with many odd values, and in a few rare situations. It
// must fail with each reason that it lists, and with no other that is special to it.

import { OPERATIONS, type OperationName, ParleyError, type Reason } from "@parley/protocol";
import { beforeAll, expect, test } from "vitest";
import { DAILY } from "../../packages/chat/test/samples/fields.ts";
import { CALLS, SITUATIONS } from "../../packages/chat/test/samples/index.ts";
import {
  FILE,
  NEW_PASSWORD,
  PermissionFixture,
  type Place,
  SECRET,
  UNKNOWN,
} from "../../packages/chat/test/support/permission-fixture.ts";
import { smallWorld, withLimitsReached } from "../../packages/chat/test/support/refusals.ts";
import { isTransient } from "../../packages/client/src/retry.ts";
import { camelCase, operationsOf, readContract } from "../../scripts/generate/contract.ts";

/** By the name of a request's field: an ordinary value, then odd ones to try one at a time. */
const valuesFor = (place: Place, me: string): Record<string, readonly unknown[]> => ({
  ...Object.fromEntries(Object.entries({ ...FILE, ...place }).map(([name, one]) => [name, [one]])),
  accountId: [0, UNKNOWN],
  add: [true],
  afterClientMessageId: ["", "unknown"],
  banned: [false, true],
  blocked: [true],
  body: ["hello"],
  botId: [place.botId, UNKNOWN],
  bytes: [2 ** 30],
  clientFileIds: [[], ["unknown"]],
  clientMessageId: ["new"],
  durationMs: [1_000],
  email: ["me@example.org", "nina@example.org"],
  groupId: [place.groupId, 0, UNKNOWN],
  newUsername: ["saul", "nina"],
  url: ["{}", "refused", '{"login":"paul"}'],
  emoji: ["👍"],
  expectedVersion: [0, 1],
  inviteSecret: ["", SECRET],
  kind: [3],
  markedSeq: [undefined, UNKNOWN],
  mode: [1],
  muted: [true],
  name: ["Cellar", "Square", "paul", "go"],
  newPassword: [NEW_PASSWORD],
  offset: [0],
  password: [`${me}-password`, "a wrong password"],
  pinned: [true],
  query: ["hello", "from:@nobody", "in:#nowhere"],
  question: ["Tea?"],
  removedFileIds: [[], [UNKNOWN]],
  repeat: [DAILY],
  role: [1],
  saved: [true],
  secret: [SECRET],
  seq: [2, UNKNOWN],
  seqs: [[2], [UNKNOWN]],
  sessionId: [UNKNOWN],
  text: ["hello"],
  threadRootSeq: [2, UNKNOWN],
  tokenId: [place.botId + 1, UNKNOWN],
  username: ["paul", "nobody", "nina", "owner", "blocker"],
  usernames: [
    ["nina", "paul"],
    ["nina", "nobody"],
    ["nina", "blocker"],
  ],
  visibility: [1],
});

const ASKERS = [
  ...["root", "owner", "member", "muted", "stranger", "banned", "guest"].map((who) => [
    who,
    "square",
  ]),
  ["owner", "attic"],
  ["member", "attic"],
  ["blocked", "apart"],
  ["owner", "nowhere"],
] as [string, keyof PermissionFixture["places"]][];

const contract = readContract();
const reasons = contract.flatMap((file) => file.reasons);
const NAMES = Object.keys(OPERATIONS) as OperationName[];
const seen = new Map(NAMES.map((name) => [name, new Set<string>()]));

/** Runs a call, and notes how it fails. */
async function note(name: OperationName, call: Promise<unknown>): Promise<void> {
  await call.catch((cause: unknown) => seen.get(name)?.add(ParleyError.from(cause).reason));
}

/** The ordinary request of an operation, then those with one odd value, and its samples. */
function requestsOf(name: OperationName, place: Place, me: string): object[] {
  const blank = OPERATIONS[name].request.decode(new Uint8Array());
  const values = Object.entries(valuesFor(place, me)).filter(
    ([field]) => field in blank && !(name === "saveUserGroup" && field === "add"),
  );
  const ordinary = Object.fromEntries(values.map(([field, [first]]) => [field, first]));
  if (name === "createPoll") ordinary.options = ["yes", "no"];
  const odd = values.flatMap(([field, [, ...others]]) =>
    others.map((value) => ({ ...ordinary, [field]: value })),
  );
  const samples = CALLS.filter((call) => call.name === name).map(({ request }) =>
    request(place, me),
  );
  return [ordinary, ...odd, ...samples];
}

async function askEverybody(fixture: PermissionFixture, name: OperationName): Promise<void> {
  const ask = async (who: string, request: object) =>
    seen.get(name)?.add((await fixture.ask(who, name, request)).outcome);
  for (const [who, where] of ASKERS) {
    const [ordinary = {}, ...odd] = requestsOf(name, fixture.places[where], who);
    const isThorough = who === "blocked" || (where === "square" && /root|owner|member/.test(who));
    for (const request of isThorough ? [ordinary, ...odd] : [ordinary]) await ask(who, request);
  }
  for (const who of ["owner", "stranger"]) {
    for (const request of requestsOf(name, fixture.places.square, who)) {
      await withLimitsReached(() => ask(who, request));
    }
  }
}

beforeAll(async () => {
  const fixture = await PermissionFixture.build();
  for (const name of NAMES) await askEverybody(fixture, name);
  for (const situation of Object.values(SITUATIONS)) {
    await situation({ note, smallWorld: (options) => smallWorld(note, options) });
  }
}, 400_000);

const operations = operationsOf(contract, "Chat").filter(({ isStreaming }) => !isStreaming);

test.each(operations)("$name fails with the reasons that it lists", ({ name, options }) => {
  const sources = ["SOURCE_ANY_OPERATION", options?.kind === "KIND_WRITE" && "SOURCE_ANY_WRITE"];
  const common = reasons.filter(({ source }) => source && sources.includes(source));
  const special = [...(seen.get(camelCase(name) as OperationName) ?? [])].filter(
    (outcome) => outcome !== "ok" && !common.some((reason) => reason.name === outcome),
  );
  const hint = "Mend its `errors`, or provoke the missing one in packages/chat/test/samples";
  expect(special.sort(), hint).toEqual(options?.errors?.toSorted() ?? []);
});

test("the SDK repeats a request for exactly the reasons that say so", () => {
  const listed = operations.flatMap(({ options }) => options?.errors ?? []);
  for (const { name, source = "", retry } of reasons) {
    if (!source.startsWith("SOURCE_ANY") && !listed.includes(name)) continue;
    expect(isTransient(new ParleyError(name as Reason, "")), name).toBe(retry !== undefined);
  }
});
