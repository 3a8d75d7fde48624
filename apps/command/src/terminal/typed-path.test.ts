import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { filesFrom } from "./file-names.ts";
import { typedFile, typedFolder } from "./typed-path.ts";

test.each([
  ["~", homedir()],
  ["~/Downloads", join(homedir(), "Downloads")],
  ['"~/my folder"', join(homedir(), "my folder")],
  ["$HOME/x", join(homedir(), "x")],
  ["~x", "~x"],
  ['"my folder"', "my folder"],
  ["“my folder”", "my folder"],
  ["my\\ folder/pic\\ \\(1\\).txt", "my folder/pic (1).txt"],
  ["'/x/plain.txt'", "/x/plain.txt"],
  ["'/x/it'\\''s here'", "/x/it's here"],
  ["it's.txt", "it's.txt"],
  ["file:///x/my%20folder", "/x/my folder"],
])("%s", (typed, path) => {
  expect(typedFolder(typed)).toBe(path);
  expect(typedFile(typed)).toEqual([path, ""]);
  expect(typedFile(`${typed} that's "it"`)).toEqual([path, `that's "it"`]);
});

test("spaces and backslashes need no quotes where there is no doubt", () => {
  const home = mkdtempSync(join(tmpdir(), "parley-typed-"));
  vi.stubEnv("HOME", home);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true });
  });
  for (const name of ["pic 1.txt", "a\\b"]) writeFileSync(join(home, name), "");
  expect(typedFolder("~/my folder")).toBe(join(home, "my folder"));
  expect(typedFile("~/pic 1.txt")).toEqual([join(home, "pic 1.txt"), ""]);
  expect(typedFile(`${home}/a\\b look`)).toEqual([join(home, "a\\b"), "look"]);
  expect(filesFrom("~/pi")).toEqual(['"~/pic 1.txt"']);
});

test("any name survives both ways in which terminals insert it", async () => {
  const name = fc.string({ unit: fc.constantFrom(..."a '\"\\~$ü’") }).map((one) => `/none/${one}`);
  await fc.assert(
    fc.property(name, (path) => {
      expect(typedFile(`${path.replace(/[^\w/]/g, "\\$&")} hi`)).toEqual([path, "hi"]);
      expect(typedFile(`'${path.replaceAll("'", "'\\''")}' hi`)).toEqual([path, "hi"]);
    }),
    { seed: 1 },
  );
});
