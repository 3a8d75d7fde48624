// What the browser shows of a document arrives in the message that is sent after pasting it.
import { readFileSync } from "node:fs";
import { parse, type Syntax, textIn as textOfNode } from "@parley/protocol/text";
import { expect, test } from "vitest";
import { documents, type Pasted, plainDocuments, REPORTED } from "../../conversion/documents.ts";
import { draw } from "../../conversion/phrases.ts";
import { type Stored, shownOf } from "../../conversion/shown.ts";
import {
  type Breach,
  breachesIn,
  expectFormatted,
  expectNone,
  quoted,
  type Trial,
} from "../../conversion/verdict.ts";
import { outsideData } from "../../harness/outside-data.ts";
import { IS_SOAK } from "../../harness/soak.ts";
import { stageForFile } from "../stage.ts";
import { composer, textIn } from "../steps/composer.ts";
import { copyDocument, visibleIn } from "../steps/documents.ts";

const stage = stageForFile();

interface Outcome extends Trial {
  readonly pasted: Pasted;
  readonly message: Stored;
  readonly hasNote: boolean;
}

/** Copies each document in one tab, and pastes and sends it in another. */
async function pasteAll(name: string, all: readonly Pasted[]): Promise<Outcome[]> {
  const client = await stage.client(name);
  const { page } = await stage.browserOf(client, { room: `${name}-desk` });
  const roomId = await stage.enter(client, `${name}-desk`);
  const tab = await page.context().newPage();
  const session = await page.context().newCDPSession(tab);
  const field = composer(page);
  const newest = async () => (await client.call("history", { roomId, limit: 1 })).messages.at(-1);
  const outcomes: Outcome[] = [];
  for (const pasted of all) {
    const before = (await newest())?.seq;
    await copyDocument(tab, pasted);
    const pieces = await visibleIn(session);
    await field.press("Control+v");
    await expect.poll(() => textIn(field), { interval: 10, message: pasted.html }).not.toBe("");
    const hasNote = (await page.getByText("Left out of what you pasted").count()) > 0;
    await page.getByRole("button", { name: "Send", exact: true }).dispatchEvent("click");
    await expect
      .poll(async () => (await newest())?.seq, { interval: 10, message: pasted.html })
      .not.toBe(before);
    await expect.poll(() => textIn(field), { interval: 10 }).toBe("");
    const message = (await newest()) ?? expect.unreachable();
    const source = `${pasted.from}: ${pasted.html}`;
    outcomes.push({ source, pieces, shown: shownOf(message), pasted, message, hasNote });
  }
  return outcomes;
}

/** A table's cells, or else lines with tabs between their cells. */
function rowsOf(node: Syntax): string[][] {
  if (typeof node === "string") return [];
  if (node.kind === "tr") return [node.children.map(textOfNode)];
  if (node.kind !== "p" && node.kind !== "pre") return node.children.flatMap(rowsOf);
  return textOfNode(node)
    .split("\n")
    .map((line) => line.split("\t"));
}

/** Each filled cell has the same column as before, and the same distance from the first row. */
function keepsPlaces(grid: readonly (readonly string[])[], message: Stored): boolean {
  const rows = parse(message).flatMap(rowsOf);
  const startsAt = (top: number): boolean =>
    grid.every((cells, row) =>
      cells.every((cell, column) => cell === "" || rows[top + row]?.[column]?.trim() === cell),
    );
  return rows.some((_, top) => startsAt(top));
}

function judge(outcomes: readonly Outcome[]): void {
  const breaches = outcomes.flatMap((outcome): Breach[] => {
    const { source, pasted, message, shown, hasNote } = outcome;
    const detail = quoted(message.body);
    const hasMoved = pasted.grid !== undefined && !keepsPlaces(pasted.grid, message);
    // "Parley tells you if it has to leave something out, such as a picture."
    const isDropped = pasted.label !== undefined && !shown.includes(pasted.label) && !hasNote;
    return [
      ...breachesIn(outcome),
      ...(hasMoved ? [{ kind: "cells moved", source, detail }] : []),
      ...(isDropped ? [{ kind: "left out without a note", source, detail }] : []),
    ];
  });
  expectNone(breaches, outcomes.length);
}

test("what is visible in a document arrives, with its numbers, rows and columns", async () => {
  const outcomes = await pasteAll("ann", [
    ...REPORTED,
    ...(await draw(documents, IS_SOAK ? 150 : 25)),
  ]);
  const seen = outcomes.flatMap(({ pieces }) => pieces);
  expect(seen, "the markers that Chromium drew").toContainEqual(["12"]);
  judge(outcomes);
});

test("plainly formatted documents are formatted", async () => {
  const outcomes = await pasteAll("bob", await draw(plainDocuments, IS_SOAK ? 40 : 5));
  judge(outcomes);
  expectFormatted(outcomes);
  const kindsIn = (node: Syntax): string[] =>
    typeof node === "string" ? [] : [node.kind, ...node.children.flatMap(kindsIn)];
  for (const { message, source } of outcomes)
    expect(parse(message).flatMap(kindsIn), source).toEqual(
      expect.arrayContaining(["strong", "li"]),
    );
});

test("what is visible in real clipboards arrives", async ({ skip }) => {
  const file =
    outsideData("faults/bugs/pastes.json") ??
    skip("PARLEY_TEST_DATA has no faults/bugs/pastes.json");
  const clipboards: Record<string, string>[] = Object.values(
    JSON.parse(readFileSync(file, "utf8")),
  );
  const all = clipboards.map(
    (one): Pasted => ({ from: "program", html: one["text/html"] ?? "", plain: one["text/plain"] }),
  );
  judge(await pasteAll("cem", all));
});
