// An operator finds a release's highlights, upgrade steps and security fixes at its top.
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { RELEASES } from "../harness/program-before.ts";

const SECTIONS = ["Upgrading", "Security", "Changed", "Deprecated", "Removed", "Added", "Fixed"];
const HIGHLIGHTS_MAX = 5;
/** A sentence that tells an operator what to do. */
const INSTRUCTION = /(^- |\. )(Replace|Revoke|Rotate|Run|Install|Restart|Check|Set|Delete) /;

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const entries = read("CHANGELOG.md")
  .split(/^## /m)
  .slice(1)
  .map((entry) => {
    const [opening = "", ...sections] = entry.split(/^### /m);
    return { version: opening.split(" ")[0], opening, sections };
  });

test("the changelog has this version and each release, newest first", () => {
  const versions = [...RELEASES, JSON.parse(read("package.json"))].map(({ version }) => version);
  expect(entries.map(({ version }) => version)).toEqual([...new Set(versions)].reverse());
});

test("each release after the first begins its sections with numbered upgrade steps", () => {
  for (const { sections } of entries.slice(0, -1)) {
    expect(sections[0]).toMatch(/^Upgrading from .*\n\n1\. /);
  }
});

describe.for(entries)("$version", ({ opening, sections }) => {
  test("opens with its date and at most five highlights", () => {
    expect(opening).toMatch(/^\S+ - (\d{4}-\d\d-\d\d|unreleased)\n/);
    const highlights = opening.match(/^ *- /gm) ?? [];
    expect(highlights.length).toBeGreaterThan(0);
    expect(highlights.length).toBeLessThanOrEqual(HIGHLIGHTS_MAX);
  });

  test("has only the usual sections, in their order", () => {
    const names = sections.map((section) => section.split(/\s/)[0]);
    expect(names).toEqual(SECTIONS.filter((name) => names.includes(name)));
  });

  test("gives operators no instruction outside its upgrade steps", () => {
    const others = sections.filter((section) => !section.startsWith("Upgrading"));
    const lines = [opening, ...others].join("\n").split("\n");
    expect(lines.filter((line) => INSTRUCTION.test(line))).toEqual([]);
  });
});
