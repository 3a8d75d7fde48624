import { type ClientState, ParleyError } from "@parley/client/browser";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { loadProblemTexts, problemText } from "../text/problem-text.ts";
import { followNetwork, keepLoading } from "./network.ts";

const TIMEOUT = new ParleyError("DEADLINE_EXCEEDED", "timed out");
const settled = () => new Promise((resolve) => setImmediate(resolve));

const device = { onLine: true };
let listener = () => {};
const client = {
  state: {} as ClientState,
  onState(next: (state: ClientState) => void) {
    listener = () => next(client.state);
    return () => {};
  },
};
let stop = () => {};

function become(phase: ClientState["phase"], hasQuorum = phase === "online"): void {
  client.state = { phase, hasQuorum } as ClientState;
  listener();
}

beforeEach(() => {
  device.onLine = true;
  vi.stubGlobal("navigator", device);
  vi.stubGlobal("addEventListener", () => {});
  stop = followNetwork(client);
  become("connecting");
});
afterEach(() => {
  stop();
  vi.unstubAllGlobals();
});

/** Each attempt waits for the test to end it. */
function loading() {
  const attempts: PromiseWithResolvers<void>[] = [];
  const failures: unknown[] = [];
  const load = () => {
    const attempt = Promise.withResolvers<void>();
    attempts.push(attempt);
    return attempt.promise;
  };
  const end = (cause?: unknown) => {
    if (cause === undefined) attempts.at(-1)?.resolve();
    else attempts.at(-1)?.reject(cause);
    return settled();
  };
  return { attempts, failures, end, cancel: keepLoading(load, (cause) => failures.push(cause)) };
}

test("a failed load is repeated at each comeback, until it succeeds", async () => {
  const { attempts, failures, end } = loading();
  await end(TIMEOUT);
  expect([attempts.length, failures]).toEqual([1, [TIMEOUT]]);
  become("online", false);
  await end(TIMEOUT);
  become("online");
  await end();
  become("connecting");
  become("online");
  expect([attempts.length, failures.length]).toEqual([3, 2]);
});

test("a comeback during the failing attempt is not missed", async () => {
  const { attempts, failures, end, cancel } = loading();
  become("online");
  expect(attempts).toHaveLength(1);
  await end(TIMEOUT);
  expect([attempts.length, failures]).toEqual([2, []]);
  await end(TIMEOUT);
  expect([attempts.length, failures]).toEqual([2, [TIMEOUT]]);
  cancel();
});

test("what is hopeless or no longer wanted is not repeated", async () => {
  const [gone, unwanted] = [loading(), loading()];
  await gone.end(new ParleyError("FILE_NOT_FOUND", "gone"));
  await unwanted.end(TIMEOUT);
  unwanted.cancel();
  become("online");
  expect([gone.attempts.length, gone.failures.length, unwanted.attempts.length]).toEqual([1, 1, 1]);
});

test("the servers are blamed only on the word of one of them", async () => {
  await loadProblemTexts();
  const refusal = new ParleyError("NO_QUORUM", "no majority");
  expect(problemText(refusal)).toMatch(/^Can't reach the servers/);
  device.onLine = false;
  become("connecting");
  expect(problemText(refusal)).toMatch(/^You're offline\. Try again/);
  expect(problemText(TIMEOUT)).toMatch(/^You're offline\. Try again/);
  const sent = new ParleyError("DEADLINE_EXCEEDED", "timed out", { subject: "write" });
  expect(problemText(sent)).toMatch(/^You're offline\. .*went through/);
  expect(problemText(new ParleyError("BANNED", "banned"))).toMatch(/banned/);
  become("online", false);
  expect(problemText(refusal)).toMatch(/too many servers are down/);
});
