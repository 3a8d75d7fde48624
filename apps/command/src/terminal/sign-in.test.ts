import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { savedSignIns } from "../connect/saved-sign-ins.ts";
import { signInToChat } from "./sign-in.ts";

const STREAMS = [process.stdin, process.stderr];
const before = STREAMS.map(({ isTTY }) => isTTY);
let state: string;
beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), "parley-state-"));
  vi.stubEnv("XDG_STATE_HOME", state);
  vi.stubEnv("PARLEY_TOKEN", "");
  for (const stream of STREAMS) stream.isTTY = true;
});
afterEach(() => {
  for (const [at, stream] of STREAMS.entries()) stream.isTTY = before[at] ?? false;
  vi.unstubAllEnvs();
  rmSync(state, { recursive: true, force: true });
});

it("whoever is signed in on this machine is asked nothing: what they type is for the chat", async () => {
  const servers = ["127.0.0.1:1"];
  savedSignIns().save({
    ...{ username: "ann", token: "secret", token_revision: 3, seen_revision: 4 },
    ...{ cluster_id: "c", servers },
  });
  const flags = { server: servers, json: false, timeout: 1, register: false, typing: true };
  // A question would wait for ever: nobody types here.
  expect(await signInToChat(flags)).toMatchObject({ token: "secret", key: "c-ann", isOwn: false });
});
