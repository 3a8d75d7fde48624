import { stripVTControlCharacters } from "node:util";
import { Message, messageOf } from "@parley/protocol";
import { expect, it } from "vitest";
import { messageLine } from "../text/messages.ts";
import { quoteText } from "./quotes.ts";

it("a reply shows the first words of what it answers", () => {
  const reply = messageOf(Message, { seq: 8, author: "bob", body: "yes", replyToSeq: 7 });
  const line = (quoted: Partial<Message>) =>
    stripVTControlCharacters(
      messageLine(
        reply,
        "12:00",
        quoteText(messageOf(Message, { seq: 7, author: "ann", ...quoted })),
      ),
    );
  expect(line({ body: "shall we?\nI would" })).toBe("12:00 #8 bob (to #7 ann: shall we?): yes");
  expect(line({ body: "x".repeat(99) })).toContain(`(to #7 ann: ${"x".repeat(39)}…)`);
  expect(line({ body: "\u001b[2Jgone" })).toContain("(to #7 ann: gone)");
  expect(line({ deleted: true })).toContain("(to #7 ann: (deleted))");
  expect(stripVTControlCharacters(messageLine(reply, "12:00"))).toContain("bob (to #7): yes");
});
