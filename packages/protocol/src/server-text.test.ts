import { expect, test } from "vitest";
import { ParleyError } from "./errors.ts";
import { Error as WireError } from "./generated/parley/v1/errors.ts";
import { declareTexts } from "./server-text.ts";

const { texts } = declareTexts({
  closed: "The poll is closed.",
  votes: "{name} has {count} votes.",
  skipped: "polls: {why}",
});

const received = (error: ParleyError) =>
  ParleyError.fromWire(WireError.decode(WireError.encode(error.toWire()).finish()));

test.each([
  ["{count} $& <b>", 0],
  ["", -1.5],
  ["7", 10_000],
])("an error brings the values %j and %d as they are", (name, count) => {
  const error = received(new ParleyError("LIMIT_REACHED", texts.votes({ name, count })));
  expect(error.message).toBe(`${name} has ${count} votes.`);
  expect(error.text).toEqual({ id: "votes", values: { name, count }, english: error.message });
});

test("a text within a text is sent in English", () => {
  const { text } = received(new ParleyError("MUTED", texts.skipped({ why: texts.closed })));
  expect(text.values).toEqual({ why: "The poll is closed." });
});

test("a plain sentence is sent as by older servers", () => {
  const error = new ParleyError("MUTED", "No.");
  expect(error.toWire().messageReference).toBeUndefined();
  expect(received(error).text).toEqual({ id: "", values: {}, english: "No." });
});

test("the compiler refuses a missing, unknown or mistyped value", () => {
  // @ts-expect-error
  texts.votes({ name: "ann" });
  // @ts-expect-error
  texts.votes({ name: "ann", count: 1, room: "lobby" });
  // @ts-expect-error
  texts.votes({ name: "ann", count: "1" });
  // @ts-expect-error
  new ParleyError("MUTED", texts.votes);
});
