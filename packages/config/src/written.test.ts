// A configuration as people write it means what a clean one does.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import * as v from "valibot";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { loadConfig, parseConfig } from "./load.ts";
import { bytes } from "./values.ts";

const CLEAN = `insecure: true
nodes:
  - id: 1
    host: node1.example.org
    port: 7401
    db_path: "n1/parley.db"
  - id: 2
    host: fd00::2
    port: 7402
    db_path: n2/parley.db
limits:
  disk_reserve_bytes: 1000000000
timing:
  election_ms: 2000
`;

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "parley-config-"));
  vi.stubEnv("HOME", join(folder, "home"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

/** The configuration in a file of these bytes. */
function load(content: string | Uint8Array) {
  const file = join(folder, "config.yaml");
  writeFileSync(file, content);
  return loadConfig(file);
}

test.each([
  ["numbers in quotes", /(?<=: )(\d+)$/gm, '"$1"'],
  ["a size with a unit", "1000000000", "1GB"],
  ["a size with a unit after a space", "1000000000", "1 gb"],
  ["a time with a unit", "2000", "2s"],
  ["a time with its unit in full", "2000", "2 seconds"],
  ["a time in two units", "2000", "1 Second 1000ms"],
  ["a port in the host", "node1.example.org\n    port: 7401", "node1.example.org:7401"],
  ["a port in the host, too", "node1.example.org", "node1.example.org:7401"],
  ["an address in brackets", "fd00::2", '"[fd00::2]"'],
  ["yes", "insecure: true", "insecure: yes"],
  ["On", "insecure: true", "insecure: On"],
  ["true in quotes", "insecure: true", 'insecure: "true"'],
  ["sections without a setting", "limits:", "compaction:\nlog:\n  # level: info\ntls:\nlimits:"],
  ["settings without a value", "timing:", "timing:\n  tick_ms:"],
  ["what nodes have in common, merged", /\n {4}port: 7401\n/, "\n    <<: {port: 7401}\n"],
  ["document marks", /^(.*)$/s, "---\n$1...\n---\n"],
  ["the fence of a Markdown page", /^(.*)$/s, "```yaml\n$1```\n"],
  ["no-break spaces", / {4}/g, "\u00a0\u00a0\u00a0\u00a0"],
  ["typographic quotes", /"(.*)"/g, "\u201c$1\u201d"],
  ["line ends of Windows", /\n/g, "\r\n"],
  ["line ends of old Macs", /\n/g, "\r"],
  ["a byte-order mark", /^/, "\ufeff"],
])("%s", (_name, plain, written) => {
  const text = CLEAN.replace(plain, written);
  expect(text).not.toBe(CLEAN);
  expect(load(text)).toEqual(load(CLEAN));
});

test("UTF-16, in either order, with a mark and without", () => {
  const little = Buffer.from(CLEAN, "utf16le");
  const big = Buffer.from(little).swap16();
  for (const bytes of [little, big]) expect(load(bytes)).toEqual(load(CLEAN));
  const marked = Buffer.from(`\ufeff${CLEAN}`, "utf16le");
  expect(load(marked)).toEqual(load(CLEAN));
  expect(load(marked.swap16())).toEqual(load(CLEAN));
});

test("autopilot is on where its section is there, also without a setting", () => {
  const deadMs = (text: string) => parseConfig("/c.yaml", CLEAN + text).tuning.autopilotDeadMs;
  expect(deadMs("")).toBe(0);
  expect(deadMs("autopilot:\n")).toBe(deadMs("autopilot: {dead_after_seconds: 1min}\n"));
});

describe("~ and $HOME are one's home", () => {
  const withPath = (path: string) => CLEAN.replace('"n1/parley.db"', path);

  test.each(["~/chat/n1.db", "$HOME/chat/n1.db", `\${HOME}/chat/n1.db`])("%s", (path) => {
    const { nodes, warnings } = load(withPath(path));
    expect(nodes[0]?.dbPath).toBe(join(folder, "home/chat/n1.db"));
    expect(warnings).toEqual([]);
    expect(load(`data_dir: ~\n${CLEAN}`).nodes[0]?.dbPath).toBe(join(folder, "home/n1/parley.db"));
  });

  test("but what an earlier version has put into a folder called ~ is found there", () => {
    mkdirSync(join(folder, "~/chat"), { recursive: true });
    writeFileSync(join(folder, "~/chat/n1.db"), "");
    const { nodes, warnings } = load(withPath("~/chat/n1.db"));
    expect(nodes[0]?.dbPath).toBe(join(folder, "~/chat/n1.db"));
    expect(warnings).toEqual([expect.stringContaining(join(folder, "~/chat"))]);
    expect(warnings[0]).toContain(join(folder, "home/chat"));
  });
});

test.each([
  [
    "another port in the host",
    "node1.example.org",
    "node1.example.org:1",
    /:4:11: .*without a port/,
  ],
  ["no size", "1000000000", "a lot", /:12:23: .*"a lot" is not a size .* such as/],
  ["two documents", "limits:", "---\nlimits:", /:12:1: a second document begins here/],
])("%s is refused with its line and the fix", (_name, plain, written, expected) => {
  expect(() => load(CLEAN.replace(plain, written))).toThrow(expected);
});

test("a size is what it says, or refused", async () => {
  const size = bytes(0, 2 ** 50);
  const units = { "": 1, B: 1, kB: 1e3, MB: 1e6, KiB: 1024, M: 1024 ** 2, GiB: 1024 ** 3 };
  const unit = fc.constantFrom(...Object.entries(units));
  await fc.assert(
    fc.property(fc.nat(1_000_000), unit, (count, [name, factor]) => {
      expect(v.parse(size, `${count}${name}`)).toBe(count * factor);
    }),
    { seed: 1 },
  );
  await fc.assert(
    fc.property(fc.anything(), (value) => {
      const { success, output } = v.safeParse(size, value);
      if (success) expect(output).toBeGreaterThanOrEqual(0);
    }),
    { seed: 1 },
  );
});
