import { expect, test } from "vitest";
import {
  hasTimeAndText,
  readPipedMessage,
  readPipedReminder,
  readReminderArguments,
} from "./reminder-arguments.ts";

test.for([
  ["in 10 minutes to call Tom", { text: "call Tom", hasTimeInText: false }],
  ["1h|read|the|daily|report", { text: "read the daily report", hasTimeInText: true }],
  ["1h|read the daily report", { text: "read the daily report", hasTimeInText: false }],
  ["monday|at|midnight|deploy", { text: "deploy", hasTimeInText: false }],
  ["4pm|every|friday|pay", { text: "every friday pay", hasTimeInText: true }],
  ["me|to|pay|3|April|at|10am", { text: "pay", hasTimeInText: false }],
  ["me|to|pay|every|friday|at|4pm", { text: "pay", repeat: { daysOfWeek: [5], minute: 960 } }],
  ["me|to|prepare|Black|Friday|at|4pm", { text: "prepare Black Friday", hasTimeInText: true }],
  [
    "me|to|send|Engineering|Weekly|at|4pm",
    { text: "send Engineering Weekly", hasTimeInText: true },
  ],
  ["me|to|plan 3 April|at|10am", { text: "plan 3 April", hasTimeInText: false }],
  ["every other friday|pay", { unread: ["every other friday"] }],
] as const)("parley remind %s", ([line, expected]) => {
  const [first = "", ...words] = line.split("|");
  expect(readReminderArguments(first, words, Date.parse("2027-01-01"))).toMatchObject(expected);
});

test("one argument is enough only with both a time and a text", () => {
  expect(["1h tea", "1h 30m", "green tea"].filter(hasTimeAndText)).toEqual(["1h tea"]);
});

test("a piped line keeps its text, and stays private", () => {
  const nowMs = Date.parse("2027-01-01");
  expect(readPipedReminder("1h read the daily report", nowMs).text).toBe("read the daily report");
  expect(readPipedReminder("@room pay at 4pm", nowMs).target).toBe("me");
  expect(readPipedReminder("every friday pay", nowMs).repeat?.daysOfWeek).toEqual([5]);
  expect(readPipedReminder("me to read Mail Daily at 4pm", nowMs)).toMatchObject({
    text: "read Mail Daily",
    hasTimeInText: true,
  });
  expect(readPipedMessage("9:00 Daily report", nowMs).text).toBe("Daily report");
});
