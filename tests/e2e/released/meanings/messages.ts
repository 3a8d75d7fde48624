// A message's text means what is stored, whom it calls, and how it is shown.
import { randomUUID } from "node:crypto";
import * as fc from "fast-check";
import {
  isAtLeast,
  RELEASE_0_3_0,
  RELEASE_0_4_0,
  type Release,
} from "../../../harness/program-before.ts";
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
/** Signs that 0.5.0 took for marks. Each is a whole text, so that it hides no other difference. */
export const MISREAD_SIGNS: readonly string[] = [
  "COUNT(*), SUM(*)",
  "4111-****-****-1111",
  "* * * * *",
  "~$120 (~$55)",
  "fe80::a:1",
  "include=*.js,*.ts",
];
const withSigns = (texts: fc.Arbitrary<string>, ...more: string[]): fc.Arbitrary<string> =>
  fc.oneof({ arbitrary: texts, weight: 30 }, fc.constantFrom(...MISREAD_SIGNS, ...more));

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

/** What only the exact form and CommonMark give a meaning. */
const strictMark = oneOf(
  "\\*|\\_|\\\\|<br>|<b>|un__believ__able|~~40~~35|`` ` ``|&#42;",
  '[room](/r/7)|[a](https://example.org/\\(b\\))|[a](https://example.org "title")|[a][1]',
);
const item = joined(
  oneOf("||| |  |   "),
  oneOf("- |- [ ] |1. |1. |2. |7. |-3. |4) |b) |B) |iv. |IV. |1\\. |> 1. "),
  word,
);

function strictTextOf(atom: fc.Arbitrary<string>): fc.Arbitrary<string> {
  const other = fc.constantFrom(
    "| a | b |\n| c | d |",
    "| | |\n| --- | --- |\n| a | b \\| c | d |",
    "[1]: https://example.org",
    "```js title=a\nlet a\n```",
    "A title\n===",
  );
  const text = textOf(fc.oneof(atom, strictMark));
  return withSigns(
    repeated(fc.oneof(text, text, repeated(item, "\n", 3), other), "\n", 2),
    "s/\\./,/ \\(x\\)",
    "v1\\.2\\-rc \\(see \\#7\\)\\.",
    "4. July\n4. July",
    "a | b\n--- | ---\n | 3",
  );
}

const strictMarkdown = strictTextOf(fc.oneof(word, mention, link));

export const exactTexts: Reader = {
  name: "exact texts",
  cases: 2_000,
  inputs: () => fc.record({ text: strictMarkdown }),
  read(inputs, release) {
    const { parse } = modulesOf(release)("@parley/protocol/text");
    return inputs.map(({ text }) => parse({ body: text, exact: true }));
  },
};

export const commonMarkTexts: Reader = {
  name: "texts in CommonMark",
  cases: 2_000,
  inputs: () => fc.record({ text: strictMarkdown }),
  read(inputs, release) {
    const { fromCommonMark } = modulesOf(release)("@parley/protocol/commonmark");
    return inputs.map(({ text }) => fromCommonMark(text));
  },
};

const SLACK_NAMES = {
  person: (name: string) =>
    ["U1", "bob"].includes(name) ? { accountId: 1, username: "bob" } : undefined,
  room: (id: string) => (id === "C1" ? { id: 2, name: "lobby" } : undefined),
  group: (name: string) => (name === "backend" ? { id: 3, name } : undefined),
};

/** For modules that await at their top level, which `require` can't load. */
const importFrom = (path: string, release?: Release) => import(modulesOf(release).resolve(path));

export const slackTexts: Reader<{ readonly text: string; readonly linksNames: boolean }> = {
  name: "texts in Slack's markup",
  cases: 2_000,
  inputs: () =>
    fc.record({
      text: withSigns(textOf(fc.oneof(word, mention, link, slackReference))),
      linksNames: fc.boolean(),
    }),
  async read(inputs, release) {
    const folder =
      release === RELEASE_0_3_0 ? "./apps/server/src/slack/content" : "./packages/slack/src";
    const { Draft } = await importFrom(`${folder}/draft.ts`, release);
    const { partsOfMrkdwn } = await importFrom(`${folder}/mrkdwn.ts`, release);
    return inputs.map(({ text, linksNames }) => {
      const draft = new Draft(SLACK_NAMES, linksNames);
      const parts = partsOfMrkdwn(draft, text);
      return { parts, mentionIds: [...draft.mentionIds], mentionsRoom: draft.mentionsRoom };
    });
  },
};

const mattermostReference = oneOf("~lobby|~Lobby.|~nowhere|:+1_medium_skin_tone:|:ship_it:");

export const mattermostTexts: Reader = {
  name: "texts in Mattermost's markup",
  cases: 2_000,
  inputs: () =>
    fc.record({ text: strictTextOf(fc.oneof(word, mention, link, mattermostReference)) }),
  async read(inputs, release) {
    const { fromMattermost } = await importFrom("./packages/slack/src/mattermost/text.ts", release);
    const channel = (name: string) => (name === "lobby" ? { id: 2, name } : undefined);
    return inputs.map(({ text }) => {
      const mentions = { mentionIds: new Set(), mentionsRoom: false };
      const tree = fromMattermost(text, { person: SLACK_NAMES.person, channel }, mentions);
      return { tree, ...mentions, mentionIds: [...mentions.mentionIds] };
    });
  },
};
