// A message's text means what is stored, whom it calls, and how it is shown.
import { randomUUID } from "node:crypto";
import fc from "fast-check";
import { isAtLeast, RELEASE_0_3_0, RELEASE_0_4_0 } from "../../../harness/program-before.ts";
import type { Fields } from "../../../harness/stranger.ts";
import { modulesOf } from "../sources.ts";
import { joined, oneOf, type Reader, repeated } from "./compare.ts";
import { readInBatches, withTeam } from "./team.ts";

const word = oneOf(
  "hello|js|SELECT|snake_case|2*3|C:\\temp|東京|שלום|👍|:tada:|#lobby|&amp;|\u200b",
);
const mention = joined(
  oneOf("@|@|@|＠|\\@|mail@|(@|example.org/@"),
  oneOf("bob|Bob|bob.lee|zoë|zoe|Tom Lee|room|here|channel|all|nobody"),
  oneOf("|||.|,|'s|さん|/sdk|-"),
);
const link = oneOf(
  "https://example.org/a_b_c|https://example.org/(a).|www.example.org|ann@example.org",
  "[a label](https://example.org)|![a picture](https://example.org/a.png)|<https://example.org>",
);
const slackReference = fc.oneof(
  joined(
    "<",
    oneOf("@U1|@bob|@U9|#C1|!here|!everyone|!subteam^S1|https://example.org|mailto:a@example.org"),
    fc.constantFrom("", "|label", "|@backend"),
    ">",
  ),
  fc.constant("<!date^1609459200^{date_short}|New Year>"),
  oneOf("@backend|:+1::skin-tone-3:|:ship_it:|:了解:"),
);

function textOf(atom: fc.Arbitrary<string>): fc.Arbitrary<string> {
  const mark = fc.constantFrom("*", "**", "***", "_", "__", "~", "~~", "`", "```", "||", "$", "==");
  const marked = fc.tuple(mark, repeated(atom, " ", 2)).map(([sign, text]) => sign + text + sign);
  const inline = repeated(fc.oneof(atom, atom, marked, joined(mark, atom)), " ", 3);
  const line = joined(oneOf("> |>|>>> |- |* |+ |  - |1. |3) |- [x] |# |### |    |/me "), inline);
  const code = joined("```", fc.oneof(oneOf("|sql"), word), "\n", inline, oneOf("\n```|```|"));
  const table = joined("| a | b |\n| - | -: |\n| ", inline, " | c |");
  const block = fc.oneof(inline, inline, line, line, code, table, oneOf("|---"));
  return oneOf("\n|\n|\n\n|\r\n").chain((lineEnd) => repeated(block, lineEnd, 3));
}

const markdown = textOf(fc.oneof(word, mention, link));

export const sentTexts: Reader = {
  name: "stored texts and mentions",
  cases: 600,
  inputs: () => fc.record({ text: markdown }),
  read: (inputs, release) =>
    withTeam(release, ({ client, usernames, roomId }) =>
      readInBatches(inputs, async ({ text }) => {
        const request = { room_id: roomId, body: text, client_message_id: randomUUID() };
        const { body, mentions, mentions_room } = (await client.chat("Send", request))
          .message as Fields;
        return {
          body,
          mentions_room,
          mentions: (mentions as number[]).map((id) => usernames.get(id)),
        };
      }),
    ),
};

export const formats: Reader = {
  name: "formats of messages",
  cases: 3_000,
  inputs: () => fc.record({ text: markdown }),
  read(inputs, release) {
    const { parse } = modulesOf(release)("@parley/protocol/text");
    const takesString = release !== undefined && isAtLeast(RELEASE_0_4_0, release);
    return inputs.map(({ text }) => parse(takesString ? text : { body: text }));
  },
};

const SLACK_NAMES = {
  person: (name: string) =>
    ["U1", "bob"].includes(name) ? { accountId: 1, username: "bob" } : undefined,
  room: (id: string) => (id === "C1" ? { id: 2, name: "lobby" } : undefined),
  group: (name: string) => (name === "backend" ? { id: 3, name } : undefined),
};

export const slackTexts: Reader<{ readonly text: string; readonly linksNames: boolean }> = {
  name: "texts in Slack's markup",
  cases: 2_000,
  inputs: () =>
    fc.record({
      text: textOf(fc.oneof(word, mention, link, slackReference)),
      linksNames: fc.boolean(),
    }),
  async read(inputs, release) {
    // They await at their top level, so `require` can't load them.
    const load = (path: string) => import(modulesOf(release).resolve(path));
    const folder =
      release === RELEASE_0_3_0 ? "./apps/server/src/slack/content" : "./packages/slack/src";
    const { Draft } = await load(`${folder}/draft.ts`);
    const { partsOfMrkdwn } = await load(`${folder}/mrkdwn.ts`);
    return inputs.map(({ text, linksNames }) => {
      const draft = new Draft(SLACK_NAMES, linksNames);
      const parts = partsOfMrkdwn(draft, text);
      return { parts, mentionIds: [...draft.mentionIds], mentionsRoom: draft.mentionsRoom };
    });
  },
};
