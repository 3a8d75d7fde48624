import { PassThrough } from "node:stream";
import { afterEach, expect, it, vi } from "vitest";
import { askHidden } from "./prompt.ts";

afterEach(() => vi.restoreAllMocks());

it.each([
  ["pass\tword\t", "password"],
  ["pa\u0000ss\u0007wo\u001crd", "password"],
  [" pässwörd 🦔x\u007f", " pässwörd 🦔"],
])("a hidden prompt reads %j as %j", async (typed, password) => {
  const keys = new PassThrough();
  vi.spyOn(process, "stdin", "get").mockReturnValue(keys as unknown as typeof process.stdin);
  const shown = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const answer = askHidden("Password: ");
  keys.write(`${typed}\r`);
  expect(await answer).toBe(password);
  expect(shown.mock.calls.join("")).toBe("Password: \n");
});
