// There is no local storage here, so everything falls back to memory.
import { ObservableValue, type OutboxItem, platformRandom } from "@parley/client/browser";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { arrivedStore } from "./arrived.ts";
import type { Chat } from "./chat.ts";
import { Edits } from "./edits.ts";
import { forgetStored, savedDraft, storageProblem, storedKeys, write } from "./local-storage.ts";
import { Store } from "./store.ts";
import { UnsentList } from "./unsent.ts";
import { Uploaders } from "./uploaders.ts";

const OWN = "c:1";
const FILE = { clientFileId: "f", name: "plan.txt", size: 1, atMs: Date.now() };
const REFUSAL = { reason: "MESSAGE_NOT_FOUND", message: "" };

function itemOf(body: string, more: Partial<OutboxItem> = {}): OutboxItem {
  const place = { clusterId: "c", accountId: 1, roomId: 7, replyToSeq: 0 };
  return { ...place, clientMessageId: body, body, queuedAtMs: 0, ...more };
}

/** Its chat knows no room, so every place is gone. */
function listOf(...items: OutboxItem[]): UnsentList {
  const chat = {
    scope: OWN,
    signIn: { clusterId: "c" },
    accountId: 1,
    client: { call: async () => {} },
    outbox: new ObservableValue(items),
    uploadChanges: new Store(),
    unfinishedUploads: [{ messageId: "stuck", failure: REFUSAL }],
    uploads: () => ({ drop() {} }),
  };
  const list = new UnsentList(chat as unknown as Chat);
  onTestFinished(() => list.close());
  return list;
}

const linesOf = (list: UnsentList): string[] =>
  list
    .all()
    .map(({ kind, text, files, isFailed }) =>
      [isFailed ? "!" : [], kind, text.body || [], files.map(({ name }) => name)].flat().join(" "),
    );

beforeEach(() => {
  vi.stubGlobal("dispatchEvent", () => {});
  vi.stubGlobal("StorageEvent", Event);
});
// Other test files share the module.
afterEach(() => {
  for (const scope of [OWN, "c:12", "old:1"]) forgetStored(scope);
  storageProblem.set("");
  vi.unstubAllGlobals();
});

test("P18: every store is in the list, with the failures first and counted", () => {
  savedDraft(OWN, 7, 3).set({ body: "half a reply" });
  savedDraft(OWN, 8, 0).aside.set("a huge paste");
  arrivedStore(OWN, 9, 0).add(FILE);
  const edit = { body: "typo", version: 0, removedFileIds: [] };
  new Edits(OWN).set({ roomId: 7, threadRootSeq: 0, seq: 2, body: "tpyo" }, edit);
  const list = listOf(
    itemOf("offline"),
    itemOf("cancelled", { withdrawal: { seq: 0, requestId: "" } }),
    itemOf("refused", { threadRootSeq: 3, failure: REFUSAL }),
    itemOf("stuck"),
  );
  expect(linesOf(list)).toEqual([
    "! message refused",
    "! message stuck",
    "message offline",
    "edit typo",
    "draft half a reply",
    "draft plan.txt",
    "draft a huge paste",
  ]);
  expect(list.countFailures()).toBe(2);
  const kept = list.all().filter(({ item }) => !item);
  for (const one of kept) one.discard();
  expect(storedKeys("parley:").filter((key) => key.includes(OWN))).toEqual([]);
  for (const one of kept) one.restore?.();
  expect(linesOf(list).slice(3)).toEqual(["edit typo", "draft half a reply"]);
});

test("P18: what waited for files in a released page is listed, and is a draft only on request", () => {
  const draft = savedDraft(OWN, 7, 0);
  const list = listOf();
  expect(list.countFailures()).toBe(0);
  write(`${draft.key}:waiting:abc`, "the plan");
  arrivedStore(OWN, 7, 0).add({ ...FILE, isSent: true });
  draft.set({ body: "and then" });
  expect(linesOf(list)).toEqual(["! waited the plan plan.txt", "draft and then"]);
  expect(list.countFailures()).toBe(1);
  list.all()[0]?.takeBack?.();
  expect(linesOf(list)).toEqual(["draft the plan\n\nand then plan.txt"]);
  expect(list.countFailures()).toBe(0);
});

test("P18: texts of other accounts and clusters are listed, unless their servers have them", () => {
  const base = { roomId: 2, threadRootSeq: 0, replyToSeq: 0, deviceId: "", revision: 1 };
  savedDraft(OWN, 1, 0).set({ body: "mine" });
  savedDraft("c:12", 1, 0).set({ body: "of another account" });
  savedDraft("c:12", 2, 0).set({ body: "saved" });
  savedDraft("c:12", 2, 0).base.set({ ...base, text: "saved" });
  savedDraft("old:1", 3, 0).aside.set("of another cluster");
  const list = listOf();
  // Other test files leave drafts too.
  const ours = () => list.all().filter(({ key }) => /:(c:12?|old:1):/.test(key));
  const bodies = () => ours().map(({ text }) => text.body);
  expect(bodies()).toEqual(["of another account", "of another cluster", "mine"]);
  for (const one of ours()) if (one.kind === "foreign") one.discard();
  expect(bodies()).toEqual(["mine"]);
  expect(savedDraft("c:12", 2, 0).get().body).toBe("");
});

test("P18: a message that waits for files has failed only once its tab has ended", async () => {
  // These bytes give an id that begins with a hyphen.
  const random = vi.spyOn(platformRandom, "bytes").mockReturnValue(new Uint8Array(24).fill(0xf8));
  const uploading = new Uploaders();
  random.mockRestore();
  expect(uploading.ownId).toContain("-Pj4");
  const other = new Uploaders();
  onTestFinished(() => other.close());
  const upload = { uploader: uploading.ownId, clientFileIds: ["f"] };
  const item = itemOf("the plan", { upload, failure: REFUSAL });
  expect(other.asShown(item).failure).toBeUndefined();
  await expect
    .poll(async () => (await navigator.locks.query()).pending?.map(({ name }) => name))
    .toContain(uploading.ownId);
  expect(other.asShown(item).failure).toBeUndefined();
  uploading.close();
  await expect.poll(() => other.asShown(item).failure).toBe(REFUSAL);
});
