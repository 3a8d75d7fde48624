// Slack's mrkdwn and rich text have no outside parser, so the generator says what they show.
import { NO_NAMES } from "@parley/slack";
import type { Fields } from "@parley/slack/values";
import type { RichTextElement } from "@slack/web-api";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { contentOf, sourceOf } from "../../apps/server/src/features/apps/slack/content.ts";
import type { SlackReferences } from "../../packages/import/src/slack/references.ts";
import { wordingOf } from "../../packages/import/src/slack/wording.ts";
import { IS_SOAK } from "../harness/soak.ts";
import { draw, phrase, some, word } from "./phrases.ts";
import { type Stored, shownOf } from "./shown.ts";
import { expectAllArrive, expectFormatted, type Piece, type Trial } from "./verdict.ts";

/** Something in Slack's form, and what it shows. */
interface Known<Form> {
  readonly form: Form;
  readonly pieces: readonly Piece[];
}
type Texts = fc.Arbitrary<string>;

const ADDRESS = "https://example.org/a";
const REFERENCES = {
  person: () => undefined,
  room: () => undefined,
  fromSlack: () => undefined,
} as unknown as SlackReferences;

const post = (fields: Fields): Stored => contentOf(sourceOf(fields), fields, NO_NAMES);
const ROUTES: Record<string, (fields: Fields) => Stored> = {
  "an import": (fields) => wordingOf(fields, [], REFERENCES, true),
  "an app's post": post,
  "an app's card": (fields) => post({ ...fields, username: "Build" }),
};

function piecesIn(parts: readonly Known<unknown>[], gap: string): Piece[] {
  return parts.flatMap(({ pieces }) => [...pieces, gap]);
}

function mrkdwn(content: Texts): fc.Arbitrary<Known<Fields>> {
  const within = (texts: Texts, before: string, after = before): fc.Arbitrary<Known<string>> =>
    texts.map((text) => {
      const escaped = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
      return { form: before + escaped + after, pieces: [text] };
    });
  const join = (parts: readonly Known<string>[], gap: string): Known<string> => ({
    form: parts.map(({ form }) => form).join(gap),
    pieces: piecesIn(parts, gap),
  });
  const part = fc.oneof(
    { arbitrary: within(content, ""), weight: 8 },
    ...["*", "_", "~"].map((mark) => within(word, mark)),
    within(content, "`"),
    within(word, `<${ADDRESS}|`, ">"),
  );
  const line = some(part, 3).map((parts) => join(parts, " "));
  const block = fc.oneof(
    { arbitrary: line, weight: 6 },
    line.map(({ form, pieces }) => ({ form: `&gt; ${form}`, pieces })),
    within(content, "```"),
    within(content, "```\n", "\n```"),
  );
  return some(block, 4)
    .map((blocks) => join(blocks, "\n"))
    .map(({ form, pieces }) => ({ form: { text: form }, pieces }));
}

function richText(content: Texts): fc.Arbitrary<Known<Fields>> {
  const style = fc.constantFrom({}, {}, ...["bold", "italic", "strike", "code"].map(styleOf));
  const leaf = fc.oneof(
    { arbitrary: fc.record({ type: fc.constant("text"), text: content, style }), weight: 6 },
    fc.record({ type: fc.constant("link"), text: word, url: fc.constant(ADDRESS) }),
  );
  const holder = (type: string): fc.Arbitrary<Known<Fields>> =>
    fc.tuple(some(leaf, 3), fc.constantFrom(" ", "\n")).map(([leaves, gap]) => {
      const elements = leaves.flatMap((one) => [{ type: "text", text: gap }, one]).slice(1);
      return { form: { type, elements }, pieces: elements.map(({ text }) => text) };
    });
  const section = holder("rich_text_section");
  const list = fc
    .record({
      items: some(section, 3),
      style: fc.constantFrom("ordered", "bullet"),
      indent: fc.constantFrom(0, 0, 1, 2),
      offset: fc.constantFrom(0, 0, 2, 16),
    })
    .map(({ items, ...fields }): Known<Fields> => {
      const markerOf = (at: number): Piece => {
        if (fields.style === "bullet") return "";
        const number = String(fields.offset + at + 1);
        // "Nested numbered lists get letters and roman numerals."
        return fields.indent === 0 ? [number] : [number, ""];
      };
      return {
        form: { type: "rich_text_list", ...fields, elements: items.map(({ form }) => form) },
        pieces: items.flatMap(({ pieces }, at) => [markerOf(at), ...pieces, "\n"]),
      };
    });
  const block = fc.oneof(
    section,
    list,
    holder("rich_text_quote"),
    holder("rich_text_preformatted"),
  );
  return some(block, 3).map((blocks) => ({
    form: { blocks: [{ type: "rich_text", elements: blocks.map(({ form }) => form) }] },
    pieces: piecesIn(blocks, "\n"),
  }));
}

function styleOf(name: string): Fields {
  return { [name]: true };
}

describe.for([
  { name: "mrkdwn", generate: mrkdwn },
  { name: "rich text", generate: richText },
])("$name", async ({ generate }) => {
  const hard = await draw(generate(phrase), IS_SOAK ? 5_000 : 200);
  const plain = await draw(generate(word), 60);

  describe.for(Object.entries(ROUTES))("%s", ([, convert]) => {
    function trialOf({ form, pieces }: Known<Fields>): Trial {
      const source = typeof form.text === "string" ? form.text : JSON.stringify(form.blocks);
      return { source, pieces, shown: shownOf(convert(form)) };
    }

    test("keeps each word, number and sign", () => {
      expectAllArrive(hard.map(trialOf));
    });

    test("formats plainly formatted texts", () => {
      // The bracket of an item's letter is no mark that stayed text.
      const trials = plain.map(trialOf);
      expectFormatted(trials.map((one) => ({ ...one, shown: one.shown.replaceAll(")", "") })));
    });
  });
});

const LINKED = { text: "Fix login", url: ADDRESS };
/** Each kind in Slack's types, with what it must show. A new kind there fails the type check. */
const ELEMENTS: Record<RichTextElement["type"] | "list_record", [Fields, ...string[]][]> = {
  attachment_mention: [
    [{ url: ADDRESS }, ADDRESS],
    [LINKED, "Fix login"],
  ],
  broadcast: [[{ range: "here" }, "@here"]],
  canvas: [
    [{ file_id: "F1", label: "Plan", url: ADDRESS }, "Plan"],
    [{ file_id: "F1" }, "canvas", "F1"],
  ],
  canvas_message_unfurl: [[{ root_message_channel: "C1", root_message_ts: "1.2" }, "canvas"]],
  canvas_user_mention: [[{ user_id: "U1" }, "@U1"]],
  channel: [[{ channel_id: "C1" }, "#C1"]],
  citation: [[{ ...LINKED, index: 1, details: { citation_type: "web" } }, "Fix login"]],
  color: [[{ value: "#F405B3" }, "#F405B3"]],
  date: [
    [
      { timestamp: 1_700_000_000, format: "Due {date_num} at {time} sharp", url: ADDRESS },
      "Due 2023-11-14 22:13 UTC sharp",
    ],
  ],
  emoji: [[{ name: "partyparrot" }, ":partyparrot:"]],
  file: [
    [{ file_id: "F1", ...LINKED }, "Fix login"],
    [{ file_id: "F1" }, "F1"],
  ],
  link: [[LINKED, "Fix login"]],
  list_record: [[{ file_id: "F1", url: ADDRESS }, ADDRESS]],
  message_mention: [[{ channel_id: "C1", message_ts: "1.2", url: ADDRESS }, ADDRESS]],
  salesforce_data_field: [[{ salesforce_record_id: "R1", salesforce_field_label: "Stage" }, "R1"]],
  tag: [[{ text: "Urgent", color: "red" }, "Urgent"]],
  team: [[{ team_id: "T1" }, "T1"]],
  text: [[{ text: "words" }, "words"]],
  user: [[{ user_id: "U1" }, "@U1"]],
  usergroup: [[{ usergroup_id: "S1" }, "@group"]],
  work_object_mention: [[LINKED, "Fix login"]],
  workflow_mention: [[LINKED, "Fix login"]],
};

const PLACES: Record<string, (block: Fields) => Fields> = {
  "beside a summary": (block) => ({ text: "see this", blocks: [block] }),
  "beside its words without addresses": (block) => ({ text: "see Fix login", blocks: [block] }),
  "in a table": (block) => ({ blocks: [{ type: "table", rows: [[block]] }] }),
  "in an unknown block": (block) => ({ blocks: [{ type: "container", child_blocks: [block] }] }),
};

describe.for(Object.entries(ROUTES))("%s", ([, convert]) => {
  test.for(Object.entries(PLACES))("keeps each kind of element %s", ([, place]) => {
    const lost = Object.entries(ELEMENTS).flatMap(([type, samples]) =>
      samples.flatMap(([fields, ...words]) => {
        const elements = [
          { type: "text", text: "see " },
          { type, ...fields },
        ];
        const section = { type: "rich_text_section", elements };
        const { body, exact, card } = convert(place({ type: "rich_text", elements: [section] }));
        const shown = shownOf({ body, exact, card });
        const hasAddress = !fields.url || JSON.stringify(card ?? body).includes(ADDRESS);
        return hasAddress && words.every((one) => shown.includes(one)) ? [] : `${type}: ${shown}`;
      }),
    );
    expect(lost).toEqual([]);
  });
});
