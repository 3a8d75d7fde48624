// Of the tabs on one channel exactly one notifies, or none if one is focused.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ANSWER_MS, type TabChannel, tabAgreement } from "./tab-agreement.ts";

/** Delivers to all other tabs, in order, asynchronously. */
class World {
  readonly #channels: TabChannel[] = [];
  #claims = "";
  readonly cookie = {
    get: () => this.#claims,
    set: (value: string) => {
      this.#claims = value;
    },
  };

  tab(isLookedAt = () => false) {
    const channel: TabChannel = {
      onmessage: null,
      postMessage: (data: unknown) => {
        for (const other of this.#channels) {
          if (other !== channel)
            setTimeout(
              () => other.onmessage?.call(other as BroadcastChannel, { data } as MessageEvent),
              1,
            );
        }
      },
      close: () => {
        this.#channels.splice(this.#channels.indexOf(channel), 1);
      },
    };
    this.#channels.push(channel);
    return tabAgreement(this.cookie, isLookedAt, channel);
  }
}

let world = new World();
beforeEach(() => {
  world = new World();
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

async function answers(claims: readonly Promise<boolean>[]): Promise<readonly boolean[]> {
  await vi.advanceTimersByTimeAsync(2 * ANSWER_MS);
  return Promise.all(claims);
}

test.each([0, 20, ANSWER_MS])("of tabs that hear of it %i ms apart one tells", async (apartMs) => {
  const tabs = [world.tab(), world.tab(), tabAgreement(world.cookie, () => false)];
  const claims: Promise<boolean>[] = [];
  for (const tab of tabs) {
    claims.push(tab.claim("1:7"));
    await vi.advanceTimersByTimeAsync(apartMs);
  }
  expect((await answers(claims)).filter(Boolean)).toHaveLength(1);
});

test("a tab that hears of it when another has told, tells no more; of another message it does", async () => {
  const [one, two] = [world.tab(), world.tab()];
  expect(await answers([one.claim("1:7")])).toEqual([true]);
  expect(await answers([two.claim("1:7"), two.claim("1:8")])).toEqual([false, true]);
  // Nor does one that was opened since.
  expect(await answers([world.tab().claim("1:7")])).toEqual([false]);
});

test("while somebody looks at one tab, none tells", async () => {
  let isLookedAt = true;
  const [seen, hidden] = [world.tab(() => isLookedAt), world.tab()];
  expect(await answers([hidden.claim("1:7"), seen.claim("1:7")])).toEqual([false, false]);
  isLookedAt = false;
  expect(await answers([hidden.claim("1:8")])).toEqual([true]);
  // What was seen stays seen when the other tab hears of it late.
  isLookedAt = true;
  expect(await answers([seen.claim("1:9")])).toEqual([false]);
  isLookedAt = false;
  expect(await answers([hidden.claim("1:9")])).toEqual([false]);
});

test("alone, and where the browser has no channel, a tab tells; once it is closed it does not", async () => {
  expect(await answers([world.tab().claim("1:7")])).toEqual([true]);
  const lone = tabAgreement(new World().cookie, () => false);
  expect(await answers([lone.claim("1:7"), lone.claim("1:7")])).toEqual([true, false]);
  const closed = world.tab();
  const claim = closed.claim("1:9");
  closed.close();
  expect(await answers([claim])).toEqual([false]);
});

test("of two tabs that both found no claim, the later writer tells", async () => {
  const first = world.tab().claim("1:7");
  world.cookie.set("");
  expect(await answers([first, world.tab().claim("1:7")])).toEqual([false, true]);
});

test("if a stale write wipes out a claim that both tabs saw, one tells", async () => {
  const claims = [world.tab().claim("1:7"), world.tab().claim("1:7")];
  world.cookie.set("");
  expect(await answers(claims)).toEqual([true, false]);
});

test("without cookies, a tab tells", async () => {
  const tab = tabAgreement({ get: () => "", set() {} }, () => false);
  expect(await answers([tab.claim("1:7")])).toEqual([true]);
});

test("a focused tab stops a burst that it hasn't received, and a tab at another address", async () => {
  const [seen, hidden] = [world.tab(() => true), world.tab()];
  const burst = Array.from({ length: 200 }, (_, seq) => hidden.claim(`1:${seq}`));
  expect(await answers(burst)).not.toContain(true);
  expect(world.cookie.get().length).toBeLessThan(1_000);
  const elsewhere = tabAgreement(world.cookie, () => false);
  expect(await answers([elsewhere.claim("2:1"), seen.claim("2:1")])).toEqual([false, false]);
});
