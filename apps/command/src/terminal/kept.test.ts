import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { saveDraft, takeDraft } from "./kept.ts";

let state: string;
beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), "parley-state-"));
  vi.stubEnv("XDG_STATE_HOME", state);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(state, { recursive: true, force: true });
});

it("a draft is for one chat of its account; P11: and no longer than a message", () => {
  saveDraft("cluster-ann/..", "half a line");
  saveDraft("cluster-bob", "x".repeat(100_000));
  saveDraft("cluster-ann/..", "");
  expect(takeDraft("cluster-ann")).toBe("");
  expect(takeDraft("cluster-ann/..")).toBe("half a line");
  expect(takeDraft("cluster-ann/..")).toBe("");
  expect(takeDraft("cluster-bob")).toHaveLength(16_384);
});
