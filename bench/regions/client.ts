// The client beside one node. It is a process of its own, so that it can run on the node's machine.
// Its argument is a `Place` as JSON. Each line of input calls one of `operations`.
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { textOfBytes } from "../texts.ts";
import type { ChatDriver, Driver, Place } from "./driver.ts";

const SEND_EVERY_MS = 200;
/** etcd does not repeat a write that was on its way to a dead leader. */
const RETRY_EVERY_MS = 50;
const TEXT_BYTES = 200;

const place: Place = JSON.parse(process.argv[2] ?? "");
const driver: Driver =
  place.program === undefined
    ? (await import("./etcd-driver.ts")).etcdDriver(place)
    : await (await import("./parley-driver.ts")).parleyDriver(place, place.program);
let sends: Promise<number | null>[] = [];

/** Returns how long it took, or null if it failed. */
function timeSend(): Promise<number | null> {
  const startMs = performance.now();
  return driver.send(textOfBytes(TEXT_BYTES)).then(
    () => performance.now() - startMs,
    () => null,
  );
}

const operations = {
  ...driver,

  async startSending(): Promise<void> {
    await sleep(Math.random() * SEND_EVERY_MS);
    setInterval(() => sends.push(timeSend()), SEND_EVERY_MS);
  },

  async forgetSends(): Promise<void> {
    sends = [];
  },

  /** Waits for those that are under way, which may be the slowest. */
  sendTimes: (): Promise<(number | null)[]> => Promise.all(sends),

  /** When a send that begins from now on is first acknowledged. All processes share `hrtime`. */
  async nextAcknowledgementNs(): Promise<number> {
    const { promise, resolve } = Promise.withResolvers<number>();
    const attempt = async (): Promise<void> => {
      if ((await timeSend()) !== null) resolve(Number(process.hrtime.bigint()));
    };
    using _retries = setInterval(attempt, RETRY_EVERY_MS);
    void attempt();
    return await promise;
  },
};
export type Operations = typeof operations & ChatDriver;

const lines = createInterface({ input: process.stdin }).on("close", () => process.exit());
for await (const line of lines) {
  const { name, args }: { name: keyof typeof operations; args: unknown[] } = JSON.parse(line);
  try {
    console.log(JSON.stringify({ result: await Reflect.apply(operations[name], undefined, args) }));
  } catch (cause) {
    console.log(JSON.stringify({ error: `${name} at ${place.host}: ${cause}` }));
  }
}
