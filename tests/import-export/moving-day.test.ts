// The day of the move, with the command: the plan, slips in the map, and what can be corrected.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ParleyClient } from "@parley/client";
import { isRoomCopy } from "@parley/protocol";
import { expect, test } from "vitest";
import { home, roomOf } from "./home.ts";
import { said, ts } from "./quirks.ts";

const SLOW = { timeout: 180_000 };
const IMPORT = "import slack slack.zip --no-files";
const members = ["UANN", "UBEN", "ULEE"];
const person = (id: string, name: string, more = {}) => ({
  id,
  name,
  profile: { email: `${name}@example.org`, ...more },
});
const slackLink = (seconds: number) =>
  `https://acme.slack.com/archives/CGENERAL01/p${ts(seconds).replace(".", "")}`;
const general = { id: "CGENERAL01", name: "general", members };
const USERS = [
  person("UANN", "ann"),
  person("UBEN", "ben", { is_custom_image: true }),
  person("ULEE", "lee"),
];
const ASKED = said(4, "Ask in <#COPERATION|>, or <@ULEE>");
const WORKSPACE = {
  "users.json": USERS,
  "channels.json": [
    {
      ...general,
      topic: { value: "Ask <@UBEN>, or <https://example.org/faq|the FAQ>" },
      purpose: { value: "All of us" },
    },
    { id: "COPERATION", name: "ops", members },
  ],
  "general/2020-03-02.json": [
    said(1, "Who has the contract?", { user: "ULEE", thread_ts: ts(1) }),
    said(2, "Signed", { user: "UANN", thread_ts: ts(1), subtype: "thread_broadcast" }),
    said(3, `See <${slackLink(2)}>, <${slackLink(9)}|below> and <${slackLink(99)}|this>`),
    ASKED,
    said(5, "", { user: "USLACKBOT", subtype: "huddle_thread", thread_ts: ts(5) }),
    said(6, "Notes", { thread_ts: ts(5) }),
    said(7, "Read <https://example.org/a>", {
      attachments: [{ from_url: "https://example.org/a", title: "A page", text: "By a stranger" }],
    }),
    said(8, "", {
      subtype: "bot_message",
      username: "tracker",
      attachments: [
        { text: "`GET <https://example.org/b>`", files: [{ id: "F1", name: "shared" }] },
      ],
      blocks: [
        {
          type: "rich_text",
          elements: [
            {
              type: "rich_text_section",
              elements: [{ type: "link", url: "https://example.org/?a=1&amp;b=2", text: "Open" }],
            },
          ],
        },
      ],
    }),
    said(9, "last"),
  ],
  "__uploads/F1/shared": "bytes",
};

const usernames = async (client: ParleyClient) =>
  (await client.call("listAccounts", {})).accounts.map(({ username }) => username);

test("history arrives whole in one #general, and a later export spoils nothing", SLOW, async () => {
  const { ann, json, run, zip } = await home();
  const { room } = await ann.call("createRoom", { name: "general", visibility: 1 });
  await ann.send(room?.id ?? 0, "hello");
  await zip("slack.zip", WORKSPACE);
  const { skipped } = await json(`${IMPORT} --yes`);
  expect(skipped).toMatchObject([
    { why: "profile pictures", examples: ["ben"] },
    { why: expect.stringContaining("links to messages"), count: 1 },
  ]);
  const [{ id, topic, messages, bodies, threads }, ops] = [
    await roomOf(ann, "general"),
    await roomOf(ann, "ops"),
  ];
  expect(topic).toBe("Ask @ben, or the FAQ (https://example.org/faq) · All of us");
  expect(bodies.toSpliced(9, 1)).toEqual([
    ...["hello", "Who has the contract?", "Signed", "Signed"],
    `See [a message in #general](/r/${id}/3?thread=2), [below](/r/${id}/11) and [this](${slackLink(99)})`,
    `Ask in [#ops](/r/${ops.id}), or @lee`,
    ...["Huddle", "Notes", "Read https://example.org/a", "last"],
  ]);
  expect(messages.filter(isRoomCopy)).toMatchObject([{ seq: 4, replyToSeq: 2 }]);
  expect(messages[8]?.previews?.links).toMatchObject([{ title: "A page" }]);
  expect(messages[9]?.attachments).toMatchObject([{ name: "shared" }]);
  expect(JSON.stringify(messages[9]?.card)).toMatch(/\?a=1&b=2".*"GET https:\/\/example.org\/b"/);
  expect(threads).toMatchObject([{ threadRootSeq: 2, unreadCount: 0 }]);

  await zip("later.zip", {
    "users.json": USERS.slice(0, 2),
    "channels.json": [general],
    "general/2020-03-02.json": [ASKED, { ...ASKED, ts: ts(20) }],
  });
  expect(await json("import slack later.zip --no-files")).toMatchObject({ added: 1, changed: 0 });
  expect((await roomOf(ann, "general")).bodies).toEqual([...bodies, bodies[5]]);

  expect(await json("export own.zip --all")).toMatchObject({ messages: 11 });
  expect(await run("import slack own.zip --yes")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("made from this chat"),
  });

  await zip("other.zip", {
    "users.json": [
      { ...person("UOTHER", "ben"), name: "benjamin" },
      { id: "UNAMESAKE", name: "lee" },
    ],
    "channels.json": [general, { id: "COTHER", name: "ops" }],
  });
  const other = "import slack other.zip --yes --room ops=rename-existing";
  expect((await json(`${other} --dry-run`)).plan).toMatchObject({
    people: [
      { username: "ben", why: "email" },
      { username: "lee2", why: "new" },
    ],
    rooms: [{ why: "imported" }, { why: "rename-existing" }],
  });
  await json(other);
  expect((await roomOf(ann, "ops-old")).id).toBe(ops.id);
});

test("slips in the map are refused by line, and what is left can be corrected", SLOW, async () => {
  const { ann, json, run, zip, person: signUp, folder } = await home();
  const lee = await signUp("jürgen");
  await ann.call("setEmail", { username: "jürgen", email: "j@example.org" });
  await zip("slack.zip", WORKSPACE);
  const withMap = (...rows: string[]) => {
    const text = ["People to move", "Slack ID;Account;Email", ...rows].join("\r\n");
    writeFileSync(join(folder, "map.csv"), text, "latin1");
    return `${IMPORT} --map map.csv`;
  };
  const refused = await run(
    withMap("UANN;Ann Lee;", "UBEN;;j@example.org", "ULEE;j@example.org;", "UNONE;;"),
  );
  expect(refused.code).toBe(2);
  expect(refused.stderr.match(/^Line.*/gm)).toEqual([
    'Line 3: "Ann Lee" is not a username. Name an account, or a new one such as ann-lee.',
    "Line 4: The account jürgen has the address j@example.org. Name that account, or remove the address.",
    expect.stringMatching(/^Line 5: "j@example.org" is not a username/),
    'Line 6: The export has nobody with the id "UNONE".',
  ]);
  expect(await usernames(ann)).toEqual(["ann", "jürgen"]);

  const rows = ["UANN;ann;", "UBEN;;ben@example.org"];
  await json(withMap(...rows, "ULEE;jurgen.typo;"));
  expect((await run(withMap(...rows, "ULEE;jürgen;"))).stderr).toContain(
    "Line 5: An earlier import",
  );
  expect((await run("import reassign jurgen.typo jürgen")).stderr).toContain("--yes");
  expect(await json("import reassign jurgen.typo jürgen --yes")).toMatchObject({ messages: 1 });
  expect(await json(withMap(...rows, "ULEE;jürgen;"))).toMatchObject({ added: 0, changed: 0 });
  expect((await roomOf(lee, "general")).messages[0]).toMatchObject({ author: "jürgen" });
  expect((await json("import invite")).people).toMatchObject([
    { username: "ben", email: "ben@example.org", link: expect.stringContaining("/password#") },
  ]);

  await lee.send((await roomOf(lee, "general")).id, "mine");
  expect(await json("import undo --dry-run")).toMatchObject({ rooms: 1, kept_messages: 1 });
  await json("import undo --yes");
  expect(await usernames(ann)).toEqual(["ann", "jürgen"]);
  expect((await roomOf(lee, "general")).bodies.filter(Boolean)).toEqual(["mine"]);
  expect(await json(withMap(...rows, "ULEE;jürgen;"))).toMatchObject({ added: 10 });
  const { messages } = await roomOf(lee, "general");
  expect(messages.flatMap(({ attachments }) => attachments)).toMatchObject([{ name: "shared" }]);
});

test(
  "the command names roles, held bots, ended invitations and unconfirmed addresses",
  SLOW,
  async () => {
    const { ann, json, run, zip, person: signUp } = await home();
    const adam = await signUp("adam");
    await ann.call("setAccountRole", { username: "adam", role: 3 });
    await adam.call("createAccount", {
      username: "lee",
      email: "alias@example.org",
      secret: "s".repeat(22),
    });
    expect(await json("export own.zip --all")).toMatchObject({ unconfirmed_emails: 1 });
    const users = [
      { ...person("UBEN", "ben"), parley: { admin: true } },
      { id: "ULEE", name: "lee" },
      { id: "UJIRA", name: "jira", is_bot: true },
    ];
    const lists = { "users.json": users, "channels.json": [general] };
    await zip("slack.zip", lists);
    expect((await run(`${IMPORT} --dry-run`)).stdout).toMatch(
      /role: admin.*role: bot.*owners: ben.*with the admin role: ben/s,
    );
    expect((await json(`${IMPORT} --dry-run`)).plan).toMatchObject({
      people: [{ role: "admin" }, { why: "username" }, { role: "bot" }],
      rooms: [{ owners: ["ben"] }],
    });
    expect(await json(`${IMPORT} --yes`)).toMatchObject({
      roles: expect.arrayContaining([{ username: "ben", role: "admin" }]),
      invitations_ended: ["lee"],
    });
    await json("bot adopt jira", adam);
    await zip("slack.zip", { ...lists, "dms.json": [{ id: "D1", members: ["UBEN", "UJIRA"] }] });
    expect((await json(IMPORT)).held_bots).toEqual([{ username: "jira", holder: "adam" }]);
  },
);
