// Signs that only look like marks, in Slack's markup and in Mattermost's.
import type { CardSection } from "@parley/protocol";
import { partsOf, spansOf, textOfCard } from "@parley/protocol/cards";
import { describe, expect, test } from "vitest";
import { cleanAttachments, sectionsOfAttachment } from "./attachments.ts";
import { Draft, NO_NAMES } from "./draft.ts";
import { sectionsOfMattermost } from "./mattermost/index.ts";
import type { Fields } from "./values.ts";

const NAMES = { person: () => undefined, channel: () => undefined };
const READERS: Record<string, (draft: Draft, attachment: Fields) => CardSection[]> = {
  Slack: sectionsOfAttachment,
  Mattermost: (draft, attachment) => sectionsOfMattermost(draft, NAMES, "", [attachment]),
};

describe.for(Object.entries(READERS))("%s", ([name, read]) => {
  function shownOf(given: Fields): string {
    const draft = new Draft(NO_NAMES);
    const sections = cleanAttachments(given).flatMap((attachment) => read(draft, attachment));
    const card = { sender: "", sections };
    // The body's own marks for a struck span would pass for signs that were left as typed.
    for (const span of partsOf(card).flatMap(spansOf)) span.struck = false;
    return textOfCard(card);
  }

  test.each([
    "SELECT COUNT(*), SUM(*) FROM t",
    "4111-****-****-1111 12-**-**-34",
    "* * * * *",
    "~$120B (~$55B to NVIDIA)",
    "~$5/~$10",
    "**/*.ts and **/*.js",
    ">5 users",
    "contoso.example.org/:x:/r",
    "2001:db8::a:1 fe80::1234:1 2001:db8::100:1 2001:DB8::cd:1 ::a::b",
  ])("%j stays as it is", (text) => {
    expect(shownOf({ text })).toBe(text);
  });

  test("a shrug keeps its arms", () => {
    expect(shownOf({ text: "¯\\_(ツ)_/¯" })).toBe("¯\\_(ツ)_/¯");
  });

  test("formats and emoji beside punctuation still count", () => {
    expect(shownOf({ text: "(**a**), **(b)**: _c!_ :100::100:" })).toBe("(a), (b): c! 💯💯");
  });

  test("a format may end before an amount", () => {
    const text = name === "Slack" ? "*Total:*$5 ~$40~$35" : "**Total**$5 ~~$40~~$35";
    expect(shownOf({ text })).not.toMatch(/[*~]/);
  });

  test.each(
    ["* * * * *", "***", "---", "> 90", "- 5", "# 3", ["a", "b"]].map((value) => ({ value })),
  )("a field keeps the value $value", ({ value }) => {
    const shown = typeof value === "string" ? value : JSON.stringify(value);
    expect(shownOf({ fields: [{ title: "T", value }] })).toBe(`T: ${shown}`);
  });
});
