import { isCardUrl, partsOf, spansOf, textOfCard } from "@parley/protocol/cards";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Draft, NO_NAMES } from "../draft.ts";
import type { Fields } from "../values.ts";
import { cleanMattermostMessage, sectionsOfMattermost } from "./index.ts";

function read(given: Fields) {
  const draft = new Draft(NO_NAMES);
  const names = { person: () => undefined, channel: () => ({ id: 1, name: "room" }) };
  const { text, attachments } = cleanMattermostMessage(given);
  const sections = sectionsOfMattermost(draft, names, text, attachments);
  return { card: { sender: "", sections }, draft };
}

test.for<[Fields, string]>([
  [{ text: "<https://a.test/x_(1)|[a] b> <!here>" }, "[[a] b](https://a.test/x_%281%29) @here"],
  [{ text: "`<https://a.test/|a>` <b|c>" }, "<https://a.test/|a> <b|c>"],
  [{ text: "[a](https://a.test/?b=c d e)" }, "[a](https://a.test/?b=c%20d%20e)"],
  [{ text: "<https://a.test/?b=c d|a>" }, "[a](https://a.test/?b=c%20d)"],
  [{ text: '[a](https://a.test/ "b c") [d](e f)' }, '[a](https://a.test/) "b c" [d](e f)'],
  [{ text: "<!here>", skip_slack_parsing: true }, "<!here>"],
  [
    { text: "down", priority: { priority: "urgent" }, props: { card: "**more**" } },
    "URGENT\ndown\nmore",
  ],
  [{ props: { attachments: [{ text: "[a](https://a.test/)" }] } }, "[a](https://a.test/)"],
  [
    { attachments: [{ fields: [{ title: "T", value: "a|b\n-|-\n1|2" }, { value: 7 }] }] },
    "T: a · b\n1 · 2\n7",
  ],
  [
    {
      props: {
        mm_blocks: [
          {
            type: "container",
            content: [
              { type: "text", text: "*a*" },
              { type: "button", action_id: "go" },
            ],
          },
        ],
      },
    },
    "a\nParley can't show an element of the type “button”.",
  ],
  [{ props: { mm_blocks: [{ content: [{ text: "b" }], header: [{ text: "a" }] }] } }, "a\nb"],
  [
    { props: { blocks: [{ image_url: "https://a.test/", alt_text: "a", title: { text: "b" } }] } },
    "[b](https://a.test/)",
  ],
  [
    { props: { blocks: [{ text: { type: "mrkdwn", text: "<https://a.test/|b>" } }] } },
    "[b](https://a.test/)",
  ],
  [{ props: { mm_blocks: [{ text: "a" }], blocks: [{ text: "b" }] } }, "a"],
  [
    { props: { cards: [{ actions: [{ type: "Action.Submit" }], body: [{ text: "a" }] }] } },
    "a\nParley can't show an element of the type “Action.Submit”.",
  ],
])("%j", ([given, shown]) => {
  expect(textOfCard(read(given).card)).toBe(shown);
});

test("a title has Markdown's links, but none of its styles", () => {
  const { card } = read({ attachments: [{ title: "*a* [b](https://a.test/)" }] });
  expect(partsOf(card).flatMap(spansOf)).toMatchObject([
    { text: "*a* ", url: "" },
    { text: "b", url: "https://a.test/" },
  ]);
});

test.for(["<a|", "<https://a.test/|[", "`", "~a ", "@a "])("a megabyte of %j is cut", (piece) => {
  expect(read({ text: piece.repeat(2 ** 20 / piece.length) }).draft.isCut).toBe(true);
});

test("any body gives safe links, and shows no integration", async () => {
  const unit = fc.constantFrom(
    "<",
    ">",
    "|",
    "[",
    "](",
    ")",
    "`",
    "\n",
    "@",
    "~a",
    "javascript:a",
    "https://a.test/",
    "/r/1",
    " ",
  );
  const value = fc.oneof(fc.string({ unit, maxLength: 30 }), fc.jsonValue({ maxDepth: 2 }));
  const integration = fc.constant({ url: "https://a.test/sesame", context: { a: "sesame" } });
  const actions = fc.array(fc.record({ name: value, type: value, options: value, integration }));
  const attachments = fc.array(fc.record({ title: value, text: value, fields: value, actions }), {
    maxLength: 2,
  });
  const body = fc.record({
    text: value,
    priority: value,
    attachments,
    props: fc.record({ card: value, mm_blocks: value }),
  });
  await fc.assert(
    fc.property(body, (given) => {
      expect(JSON.stringify(cleanMattermostMessage(given, { encrypt: () => "x" }))).not.toContain(
        "sesame",
      );
      const urls = partsOf(read(given).card)
        .flatMap(spansOf)
        .map(({ url }) => url);
      expect(urls.filter((url) => url !== "" && !isCardUrl(url))).toEqual([]);
    }),
  );
});
