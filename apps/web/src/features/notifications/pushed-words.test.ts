import { expect, test } from "vitest";
import { translatePushedWords } from "./pushed-words.ts";
import { english } from "./worker-texts.ts";

const GERMAN = { ...english, "server.pushReminder": "Erinnerung", "server.pushOpen": "Öffnen" };

test.each([
  ["ids", { author: "A", titleId: "pushReminder", text: "B", textId: "pushOpen" }, "Öffnen"],
  ["an unknown id", { author: "A", titleId: "pushReminder", text: "B", textId: "newer" }, "B"],
  [
    "a user's text",
    { author: "A", titleId: "pushReminder", text: "Reminder", textId: "" },
    "Reminder",
  ],
  ["no ids", { author: "Reminder", text: "Open Parley to see it." }, "Öffnen"],
])("a push with %s", (_, pushed, text) => {
  expect(translatePushedWords(pushed, GERMAN)).toEqual({ author: "Erinnerung", text });
});
