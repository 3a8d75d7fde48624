// Exports that are damaged, packed again, or of another kind. The chat is in memory.
import { Importer } from "@parley/import";
import { readMattermost } from "@parley/import/mattermost";
import { readSlack } from "@parley/import/slack";
import { LIMITS, SINCE_0_4_0 } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  channel,
  line,
  post,
  reply,
  toEntries,
  toJsonl,
  user,
} from "../harness/mattermost-export.ts";
import { chat, exportOf, skippedIn } from "./mattermost-chat.ts";

const DEV = "eng/dev";
const LISTS = [channel(DEV), user("ann", [DEV])];
const TEXT = toJsonl([
  ...LISTS,
  post(DEV, 1, "ann", "Grüße\u2028dir", { attachments: [{ path: "営業.txt" }] }),
]);
const FILE = { "data/営業.txt": "a" };
const SLACK = { "channels.json": '[{"id":"C1","name":"営業"}]', "users.json": "[]" };

test.each<[string, Record<string, string | Uint8Array>]>([
  [
    "in a folder, by macOS",
    {
      "x/import.jsonl": TEXT,
      "x/._import.jsonl": "",
      "__MACOSX/a.jsonl": "",
      "x/data/営業.txt": "a",
    },
  ],
  ["with garbled names", { "import.jsonl": TEXT, "data/σû╢µÑ¡.txt": "a" }],
  ["under an older name", { "export.json": TEXT, ...FILE }],
  [
    "with uploads named like exports",
    { "import.jsonl": TEXT, "data/channels.json": "", "data/import.jsonl": "", ...FILE },
  ],
  ["by Notepad", { "import.jsonl": `\ufeff${TEXT.trim().replaceAll("\n", "\r\n\r\n")}`, ...FILE }],
  ["by PowerShell", { "import.jsonl": Buffer.from(`\ufeff${TEXT}`, "utf16le"), ...FILE }],
  ["with its lines reversed", { "import.jsonl": TEXT.split("\n").reverse().join("\n"), ...FILE }],
])("an export that was saved %s arrives whole", async (_, files) => {
  const { bring, room } = await chat();
  expect(skippedIn(await bring(toEntries(files)))).toEqual({});
  expect((await room("dev")).messages).toMatchObject([
    { body: "Grüße\ndir", attachments: [{ name: "営業.txt" }] },
  ]);
});

test.each<[string, Record<string, string | Uint8Array>]>([
  ["import.jsonl is not saved as UTF-8", { "import.jsonl": Buffer.from(TEXT, "latin1") }],
  ["from Slack or Parley, not from Mattermost", SLACK],
  ["import.jsonl is cut short", { "import.jsonl": TEXT.slice(0, -20) }],
  ["Line 2 of import.jsonl is damaged", { "import.jsonl": TEXT.replace('"username"', "") }],
  ["several exports", { "a/import.jsonl": TEXT, "b/import.jsonl": TEXT }],
  ["another archive, export.zip", { "export.zip": "PK" }],
  ["not a Mattermost export", { "import.jsonl": "" }],
  ["not a Mattermost export", { "log.jsonl": '{"level":"info"}\n' }],
  ["not a Mattermost export", { "notes.txt": "a" }],
])("it is refused with: %s", async (sentence, files) => {
  await expect(readMattermost(toEntries(files))).rejects.toThrow(sentence);
});

test("a file that can't be unpacked, or has an endless line, is refused", async () => {
  const entry = { path: "import.jsonl", size: 2 ** 40, open: () => Promise.reject(new Error()) };
  await expect(readMattermost([entry])).rejects.toThrow("import.jsonl is damaged or encrypted");
  async function* endless() {
    for (;;) yield Buffer.alloc(2 ** 20, "a");
  }
  await expect(readMattermost([{ ...entry, open: async () => endless() }])).rejects.toThrow(
    "Line 1 of",
  );
});

test("a list of Slack's that PowerShell has saved is read", async () => {
  const saved = Buffer.from(`\ufeff${SLACK["channels.json"]}`, "utf16le");
  const { rooms } = await readSlack(toEntries({ ...SLACK, "channels.json": saved }));
  expect(rooms).toMatchObject([{ name: "営業" }]);
});

test("a list of Slack's in a legacy encoding is named in the report", async () => {
  const saved = Buffer.from('[{"id": "C1", "name": "büro"}]', "latin1");
  const { report } = await readSlack(toEntries({ ...SLACK, "channels.json": saved }));
  const why = { english: expect.stringContaining("not saved as UTF-8") };
  expect(report.skipped).toMatchObject([{ why, examples: ["channels.json"] }]);
});

test("Slack's reader and older servers refuse it", async () => {
  await expect(readSlack(exportOf(LISTS))).rejects.toThrow("from Mattermost, not from Slack");
  const older = { ...(await chat()).client, stateVersion: SINCE_0_4_0 };
  await expect(Importer.open(await readMattermost(exportOf(LISTS)), older)).rejects.toThrow(
    "upgraded",
  );
});

test("the report counts whatever stays behind", async () => {
  const { bring, room } = await chat();
  const attachments = ["../secret", "/etc/passwd", "..\\other", "lost"].map((path) => ({ path }));
  const lines = [
    ...LISTS,
    ...["role", "scheme", "emoji", "hologram", "constructor"].map((type) =>
      line(type, { name: "a" }),
    ),
    '{"type":"post","post":{',
    line("direct_channel", { members: ["ann", "ann"], header: "Notes" }),
    post("eng/unlisted", 1, "ann", "a", { replies: [reply(2, "ann", "b")] }),
    post(DEV, 1, "ann", "a", { create_at: null }),
    post(DEV, 2, "ann", `https://chat.example/eng/pl/${"a".repeat(26)}`, {
      attachments,
      flagged_by: ["ann"],
    }),
  ];
  const report = await bring(
    exportOf(lines, { "../secret": "a", "data/../secret": "a", "warnings.txt": "a" }),
  );
  expect(skippedIn(report)).toEqual({
    "names that lead out of the export": 2,
    "roles and permission schemes": 2,
    "custom emoji": 1,
    "lines of an unknown type": 2,
    "lines that can't be read": 1,
    "headers of direct conversations": 1,
    "messages of channels that the export doesn't list": 2,
    "records without a time": 1,
    "marks on saved messages": 1,
    "files: their path leads out of the export": 3,
    "files: missing from the export": 1,
    "links to messages that are not here; they stay as they were, or become text": 1,
  });
  expect(report.notes[0]?.english).toContain("See warnings.txt");
  expect((await room("dev")).messages).toMatchObject([
    { body: expect.stringContaining("📎 lost (not imported)"), attachments: [] },
  ]);
});

test.each([
  ["σû╢µÑ¡", 1, []],
  ["å–¶æ¥\xad", 1, []],
  ["??????", 0, [expect.stringContaining("import the original")]],
])("a folder of Slack's that repacking has turned into %s", async (folder, added, notes) => {
  const { client, files } = await chat();
  const entries = toEntries({
    ...SLACK,
    [`${folder}/2020-01-01.json`]: '[{"ts":"1577880000","user":"U1","text":"a"}]',
  });
  const importer = await Importer.open(await readSlack(entries), client);
  const report = await importer.run(await importer.plan(), { files });
  expect([report.done.added, report.notes.map(({ english }) => english)]).toEqual([added, notes]);
});

test("an emoji with too many reactions leaves room for the next ones", async () => {
  const { bring, room } = await chat();
  const crowd = Array.from({ length: LIMITS.reactionsPerMessageMax + 1 }, (_, at) => ({
    user: `fan${at}`,
    emoji_name: "+1",
  }));
  const reactions = [...crowd, { user: "ann", emoji_name: "tada" }];
  const report = await bring(exportOf([...LISTS, post(DEV, 1, "ann", "a", { reactions })]));
  expect((await room("dev")).messages).toMatchObject([{ reactions: [{ emoji: "🎉", count: 1 }] }]);
  expect(skippedIn(report)).toEqual({ "emoji beyond the most that a message holds": 1 });
});

test("with any value in any field, the rest arrives, and a second run adds nothing", async () => {
  const card = {
    title: "a",
    text: "b",
    fields: [{ title: "c", value: "d" }],
    actions: [{ name: "e" }],
  };
  const extras = {
    props: { from_webhook: "true", override_username: "ci", attachments: [card], card: "f" },
    reactions: [{ user: "sue", emoji_name: "+1" }],
    attachments: [{ path: "a" }],
    thread_followers: [{ user: "sue" }],
  };
  const lines = [
    line("team", { name: "ops", display_name: "Ops" }),
    channel("ops/a", { header: "a", deleted_at: 0 }),
    user("sue", ["ops/a"], {
      first_name: "Sue",
      position: "a",
      profile_image: "a",
      auth_service: "ldap",
      auth_data: "a",
    }),
    post("ops/a", 1, "sue", "a", { ...extras, replies: [reply(2, "sue", "b", extras)] }),
    line("direct_channel", { participants: [{ username: "sue" }] }),
    post(["sue", "ann"], 3, "sue", "c"),
  ];
  const odd = fc.constantFrom<unknown>(
    "\ud800",
    "%",
    "__proto__",
    " ",
    "\n",
    "é".repeat(40_000),
    { toString: 1 },
    -1,
    1e300,
  );
  const changes = fc.array(fc.tuple(fc.nat(140), fc.oneof(odd, fc.jsonValue({ maxDepth: 2 }))), {
    minLength: 6,
  });
  const property = fc.property(changes, async (pairs) => {
    // Copies, since a value may be put inside the same one.
    const values = new Map(pairs.map(([at, value]) => [at, structuredClone(value)]));
    let count = 0;
    const changed = lines.map((one) =>
      JSON.stringify(one, (_, value) => (values.has(++count) ? values.get(count) : value)),
    );
    const entries = exportOf([...LISTS, ...changed, post(DEV, 9, "ann", "intact")], { a: "a" });
    const { bring, room } = await chat();
    await bring(entries);
    expect((await room("dev")).bodies).toEqual(["intact"]);
    expect((await bring(entries)).done.added).toBe(0);
  });
  await fc.assert(property, { seed: 75, numRuns: 25, endOnFailure: true });
});
