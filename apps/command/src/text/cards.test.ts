import { pc } from "@parley/platform/colours";
import { CardPart, CardSpan, messageOf } from "@parley/protocol";
import { expect, test } from "vitest";
import { cardText } from "./cards.ts";

test("what a card has struck out shows as such, also without colours", () => {
  const spans = [{ text: "Monday", struck: true }, { text: " Tuesday" }];
  const parts = [messageOf(CardPart, { spans: spans.map((one) => messageOf(CardSpan, one)) })];
  const text = cardText({ sender: "", sections: [{ framed: false, colour: "", parts }] });
  expect(text).toBe(`${pc.isColorSupported ? pc.strikethrough("Monday") : "~~Monday~~"} Tuesday`);
});
