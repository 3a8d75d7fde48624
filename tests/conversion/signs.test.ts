// Stars and tildes that people mean to the letter. Other parsers lose them too, so the judge is
// the manual: "file patterns, masked numbers, products and estimates stay".
import { fromCommonMark } from "@parley/protocol/commonmark";
import { write } from "@parley/protocol/text";
import { Draft, NO_NAMES, partsOfMrkdwn } from "@parley/slack";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { IS_SOAK } from "../harness/soak.ts";
import { draw, some, word } from "./phrases.ts";
import { shownOf, shownOfCard } from "./shown.ts";
import { expectNone, quoted } from "./verdict.ts";

type Texts = fc.Arbitrary<string>;

const oneOf = (all: string): Texts => fc.constantFrom(...all.split("|"));
const inTurn = (...parts: Texts[]): Texts => fc.tuple(...parts).map((all) => all.join(""));
const listOf = (item: Texts, gaps: string): Texts =>
  fc.tuple(some(item, 3), oneOf(gaps)).map(([items, gap]) => items.join(gap));

const pattern = fc.oneof(
  inTurn(oneOf("|src/|**/|src/**/|app-|a."), oneOf("*.js|*.a.example|*.*|*.test.*")),
  oneOf("old*|u.*|logs/*|**/dist/**|COUNT(*)|a[*]|'*'|err.*db.*"),
);
const masked = inTurn(oneOf("4111|138|12-|"), oneOf("****|******"), oneOf("1111|-34"));
const factor = oneOf("2|15|a|цена|3元|5个|(a+b)|x[0]");
const product = inTurn(
  factor,
  some(inTurn(oneOf("*"), factor), 3).map((all) => all.join("")),
);
const literal: Texts = fc.oneof(
  inTurn(oneOf("|include=|rm "), listOf(pattern, " |, ")),
  inTurn(oneOf("|include="), listOf(oneOf("*.js|*.a.example|src/*.ts"), ",|;")),
  listOf(pattern, ", ").map((text) => `(${text})`),
  listOf(masked, " and |，备用 |, "),
  listOf(oneOf("*/5|*/10"), ",| ").map((text) => `${text} * * * job`),
  product,
  listOf(oneOf("x**2|2**n|a**b"), " + |, "),
  listOf(oneOf("~$5|~€10|~20"), "-|–|/| to "),
  oneOf("长*宽*高|总价=单价*数量*折扣"),
);
/** In each, one star looks like the start of a phrase, and a later one like its end. */
const RARE = ["(**/dist/**) and a**b", "(**/dist/**, **/dist/**)", "3元*(a+b) and old*"];
const DRAWN = await draw(
  some(fc.oneof(literal, literal, word), 3).map((parts) => `see ${parts.join(" and ")}`),
  IS_SOAK ? 20_000 : 1_500,
);
const LITERALS = [...RARE, ...DRAWN];

const ROUTES: Record<string, (text: string) => string> = {
  CommonMark: (text) => shownOf(write(fromCommonMark(text))),
  Mattermost: (text) => shownOf(write(fromCommonMark(text, "mattermost"))),
  "Mattermost's export": (text) => shownOf(write(fromCommonMark(text, "mattermost-export"))),
  Slack: (text) => {
    const parts = partsOfMrkdwn(new Draft(NO_NAMES), text);
    return shownOfCard({ sender: "", sections: [{ framed: false, colour: "", parts }] });
  },
};

describe.for(Object.entries(ROUTES))("%s", ([name, convert]) => {
  test("file patterns, masked numbers, products and estimates arrive to the letter", () => {
    const breaches = LITERALS.flatMap((source) => {
      const shown = convert(source);
      return shown === source ? [] : [{ kind: "lost", source, detail: quoted(shown) }];
    });
    expectNone(breaches, LITERALS.length);
  });

  test("formats count beside punctuation, and around signs", () => {
    const places = ["X", "(X)", "a: X, b.", "X/X", "„X“", "X-based", "X's", "🎉X", "注意：X。"];
    const contents = ["yes", "room 12", "Note:", "$5", "50%", "(b)", "/deploy", "C++", "正文"];
    for (const mark of ["*", "**", "_", name === "Slack" ? "~" : "~~"])
      for (const place of places)
        for (const content of contents) {
          const fill = (text: string) => place.split("X").join(text);
          // Together they are a path.
          if (place === "X/X" && content === "/deploy") continue;
          expect.soft(convert(fill(mark + content + mark))).toBe(fill(content));
        }
  });

  test.each(["*failed*", "*build failed*", "_failed_"])("%s is a format before a bracket", (text) =>
    expect(convert(`it ${text}(#12)`)).toBe(`it ${text.slice(1, -1)}(#12)`),
  );

  test("an address ends at the punctuation of the sentence, and not within its path", () => {
    const linked = (text: string) =>
      JSON.stringify(
        name === "Slack" ? partsOfMrkdwn(new Draft(NO_NAMES), text) : fromCommonMark(text),
      ).match(/"url":"(h[^"]*)"/)?.[1];
    expect(linked("详见 https://example.org/a，谢谢")).toBe("https://example.org/a");
    expect(linked("Siehe „https://example.org/a“.")).toBe("https://example.org/a");
    expect(decodeURI(linked("https://example.org/2023–24") ?? "")).toMatch(/2023–24$/);
    expect(linked("（https://example.org/a）")).toBe("https://example.org/a");
    expect(decodeURI(linked("https://example.org/資料（2024）.pdf") ?? "")).toMatch(/）\.pdf$/);
  });

  if (name === "Slack") return;

  test.each([
    "这是*重点*内容",
    "这是**重点**内容",
    "使用**API**时",
    "使用*API*时",
    "第3步*重点*内容",
    "有3个*bug*需要修复",
    "**有3个*bug*要修**",
    "EC2で*nginx*を動かす",
    "共5个*Visual Studio*。",
    "3개*PR*",
    "**API**를",
    "un**believ**able",
  ])("%s is formatted without spaces", (text) =>
    expect(convert(text)).toBe(text.replaceAll("*", "")),
  );

  test.each([
    "Item\tQ1\tQ2\n\t\t5\nb\t1\t2",
    "x\n\n\tQ1\tQ2\na\t1\t2\n\t3\t4",
    "a\tb\tpath\n\t\tC:\\_old",
    "Host     Used  Free\ndb1      10    90\n               55",
  ])("the values of %j keep their columns", (text) => expect(convert(text)).toBe(text));
});
