// A company at work. Half of its tabs are hidden. The others write, open rooms and search.
import { setTimeout as sleep } from "node:timers/promises";
import { ParleyError, type Transport } from "@parley/client";
import type { Cluster } from "../cluster.ts";
import { inParallel, inTurn } from "../load.ts";
import { seeded, textOfWords } from "../texts.ts";
import type { Employee } from "./company.ts";
import { socketsTrusting } from "./sockets.ts";
import { type PageCode, Tab } from "./tab.ts";

const ARRIVALS_AT_ONCE = 64;
const PEERS = 30;
/** For each person online, also those whose tab is hidden. */
const EVERY_MS = { write: 120_000, open: 60_000, search: 1_200_000 };
/** The SDK tells of typing every 3 s. A message takes two such pauses. */
const TYPING_PAUSE_MS = 3_050;
export const TYPING_MS = 2 * TYPING_PAUSE_MS;
const TICK_MS = 20;

/** What the people have seen since `Crowd.count` was last called. */
export class Counts {
  /** From the nodes. */
  frames = 0;
  deliveries = 0;
  /** From a send to each tab that is not hidden. */
  readonly screenMs: number[] = [];
  /** Those that the SDK let through, by reason. */
  readonly errors = new Map<string, number>();
}

export class Crowd implements AsyncDisposable {
  readonly tabs: Tab[] = [];
  readonly #random = seeded(1);
  readonly #sentAtMs = new Map<string, number>();
  #counts = new Counts();
  #work: NodeJS.Timeout | undefined;

  /** Resolves when everybody has a room open. */
  async arrive(code: PageCode, company: readonly Employee[], cluster: Cluster): Promise<void> {
    const origins = cluster.ids.map((id) => `https://${cluster.http(id)}`);
    const sockets = socketsTrusting(cluster.ca);
    await inParallel(company, ARRIVALS_AT_ONCE, async (employee, at) => {
      const isHidden = at % 2 === 1;
      const tab = await Tab.arrive({
        code,
        employee,
        origins,
        transport: this.#counting(code.webSocketTransport(sockets)),
        isHidden,
        peerIds: Array.from({ length: PEERS }, () => this.#pick(company).accountId),
        onMessage: ({ body }) => this.#delivered(body, isHidden),
      });
      this.tabs.push(tab);
      await tab.open(this.#pick(employee.roomIds)).catch(this.#failed);
    });
  }

  /** People act by the clock, however slowly the chat answers. */
  work(): void {
    const inUse = this.tabs.filter(({ options }) => !options.isHidden);
    const acts = [
      { everyMs: EVERY_MS.write, done: 0, act: (tab: Tab) => this.#write(tab) },
      {
        everyMs: EVERY_MS.open,
        done: 0,
        act: (tab: Tab) => tab.open(this.#pick(tab.options.employee.roomIds)),
      },
      {
        everyMs: EVERY_MS.search,
        done: 0,
        act: ({ client }: Tab) => client.search({ query: textOfWords(1) }),
      },
    ];
    const beganMs = performance.now();
    this.#work = setInterval(() => {
      for (const kind of acts) {
        const due = (this.tabs.length * (performance.now() - beganMs)) / kind.everyMs;
        for (; kind.done < due; kind.done += 1) kind.act(this.#pick(inUse)).catch(this.#failed);
      }
    }, TICK_MS);
  }

  /** Begins new counts, which grow until the next call. */
  count(): Counts {
    this.#counts = new Counts();
    return this.#counts;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#work);
    this.count();
    await Promise.all(this.tabs.map((tab) => tab.close()));
  }

  /** Nobody writes to the room of all in passing. */
  async #write({ client, roomId: openId, options }: Tab): Promise<void> {
    const [ofAll, ...others] = options.employee.roomIds;
    const roomId = openId === ofAll ? others.at(-1) : openId;
    if (roomId === undefined) return;
    for (let typedMs = 0; typedMs < TYPING_MS; typedMs += TYPING_PAUSE_MS) {
      client.typing(roomId);
      await sleep(TYPING_PAUSE_MS);
    }
    const body = `${textOfWords(3 + Math.floor(this.#random() * 20))} ${this.#sentAtMs.size}`;
    this.#sentAtMs.set(body, performance.now());
    await client.send(roomId, body);
  }

  #delivered(body: string, isHidden: boolean): void {
    const sentAtMs = this.#sentAtMs.get(body);
    if (sentAtMs === undefined) return;
    this.#counts.deliveries += 1;
    if (!isHidden) this.#counts.screenMs.push(performance.now() - sentAtMs);
  }

  readonly #failed = (cause: unknown): void => {
    // The other checkout's errors are of its own class.
    const { reason = ParleyError.from(cause).message } = cause as Partial<ParleyError>;
    this.#counts.errors.set(reason, (this.#counts.errors.get(reason) ?? 0) + 1);
  };

  #counting(transport: Transport): Transport {
    const dial: Transport["dial"] = (address, events) => {
      const onFrame = (frame: Uint8Array): void => {
        this.#counts.frames += 1;
        events.onFrame(frame);
      };
      return transport.dial(address, { ...events, onFrame });
    };
    return { ...transport, dial };
  }

  #pick<Item>(items: readonly Item[]): Item {
    return inTurn(items, Math.floor(this.#random() * items.length));
  }
}
