// Where the browser tests play: one cluster of real processes, which `global-setup.ts` starts, and one Chromium for all files; or, where the
// instance must be new, a cluster of the suite's own.
import type { ParleyClient } from "@parley/client";
import type { Browser, BrowserContext } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, inject, type RunnerTestCase } from "vitest";
import { DevCluster } from "../harness/dev-cluster.ts";
import { BrowserPool, ORDINARY } from "./browser-pool.ts";
import { CHROMIUM, launchChromium, Person } from "./chromium.ts";
import { quietCluster } from "./quiet-cluster.ts";
import { createRooms, sdkPerson, sdkReturns } from "./sdk-person.ts";
import { composer } from "./steps/composer.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** The directory of the cluster that all files share. Its first account, which owns the instance, is `OWNER`. */
    readonly clusterDir: string;
  }
}

/** Of tests that share people, or a cluster of their own: they run beside others, but not beside each other. */
export const ONE_BY_ONE = { concurrent: false } as const;

const OPEN_MS_MAX = 180_000;

/** One for all files, which one process runs; it ends with that. */
let sharedChromium: Promise<Browser> | undefined;
let browsers: BrowserPool | undefined;

export interface Place {
  /** The node that serves the page; left out: 1. */
  readonly node?: number;
  /** The public room that is open in the page, see `enter`; left out: none. */
  readonly room?: string;
  /** What else is open in it; left out: the page without a room. */
  readonly path?: string;
  /** Whether the page has its worker, which answers reloads while the node is dead, and tells of messages. It costs as much as a fourth of the page. */
  readonly hasWorker?: boolean;
  /** Left out: the one that all share. */
  readonly browser?: Browser;
}

export class Stage {
  #cluster: DevCluster | undefined;
  #browser: Browser | undefined;
  readonly #rooms = new Map<string, Promise<number>>();
  readonly #inUse = new Set<BrowserContext>();

  get cluster(): DevCluster {
    if (this.#cluster === undefined) throw new Error("there is no cluster before the hooks ran");
    return this.#cluster;
  }

  get browser(): Browser {
    if (this.#browser === undefined) throw new Error("no Chromium here, or the hooks did not run");
    return this.#browser;
  }

  async open(cluster: DevCluster): Promise<void> {
    this.#cluster = cluster;
    if (CHROMIUM === undefined) return;
    sharedChromium ??= launchChromium();
    this.#browser = await sharedChromium;
    browsers ??= new BrowserPool(this.#browser);
  }

  /** Closes the browsers of whoever was not dismissed. */
  async close(): Promise<void> {
    await Promise.all([...this.#inUse].map((context) => context.close()));
    this.#inUse.clear();
  }

  /** What can be seen in every page that is open: said of a test that failed. */
  async shown(): Promise<string> {
    const pages = this.#browser?.contexts().flatMap((context) => context.pages()) ?? [];
    const texts = pages.map((page) =>
      page
        .evaluate(() => {
          const scroller = document.querySelector(".scroller");
          const rows = [...document.querySelectorAll<HTMLElement>(".message")];
          const place = `${scroller?.scrollTop} of ${scroller?.scrollHeight} px`;
          const seqs = rows.map(({ dataset }) => dataset.seq).join(" ");
          return `${location.href}, at ${place}, messages ${seqs}\n${document.body.textContent}`;
        })
        .catch(String),
    );
    return (await Promise.all(texts)).join("\n\n");
  }

  originOf(node: number): string {
    return `http://${this.cluster.node(node).http}`;
  }

  get #pool(): BrowserPool {
    if (browsers === undefined) throw new Error("no Chromium here, or the hooks did not run");
    return browsers;
  }

  async #take(): Promise<BrowserContext> {
    const context = await this.#pool.take();
    this.#inUse.add(context);
    return context;
  }

  /** Somebody at a node's page, who is not signed in. `url`: another page than the one without a room. */
  async arrive(name: string, node = 1, url = this.originOf(node)): Promise<Person> {
    return await Person.in(await this.#take(), name, url, (page) =>
      page.addInitScript(() => {
        localStorage.clear();
        sessionStorage.clear();
      }),
    );
  }

  /** Somebody who has an account, signed in with another browser. */
  async returns(name: string, place: Place = {}): Promise<Person> {
    return await this.#seated(await sdkReturns(this.cluster, name), place);
  }

  /** Somebody with a new account, signed in: where how one gets there is not what is tested. */
  async member(name: string, place: Place = {}): Promise<Person> {
    return await this.#seated(await sdkPerson(this.cluster, name), place);
  }

  /** In a browser instead of the program. */
  async #seated(client: ParleyClient, place: Place): Promise<Person> {
    try {
      return await this.browserOf(client, place);
    } finally {
      await client.close();
    }
  }

  /** A browser of somebody who is signed in with a program. */
  async browserOf(client: ParleyClient, place: Place = {}): Promise<Person> {
    const { node = 1, room = "", browser, hasWorker = false } = place;
    const { account, token } = client;
    const { clusterId, revision } = client.state;
    if (account === undefined) throw new Error("nobody is signed in");
    const { id: accountId, username } = account;
    const signIn = { token, tokenRevision: revision, clusterId, accountId, username };
    const origin = this.originOf(node);
    const path = room === "" ? (place.path ?? "/") : `/r/${await this.enter(client, room)}`;
    const isSpecial = hasWorker || browser !== undefined;
    const context = isSpecial
      ? await (browser ?? this.browser).newContext({
          ...ORDINARY,
          serviceWorkers: hasWorker ? "allow" : "block",
        })
      : await this.#take();
    const person = await Person.in(context, username, `${origin}${path}`, (page) =>
      page.addInitScript((value) => {
        localStorage.clear();
        sessionStorage.clear();
        localStorage.setItem("parley:sign-in", value);
      }, JSON.stringify(signIn)),
    );
    await person.page.getByRole("navigation").waitFor();
    if (room !== "") await composer(person.page).waitFor();
    return person;
  }

  /**
   * These people are done. Whoever comes next may have their browsers. If one was changed in more than its size and its colours, close its context
   * instead.
   */
  async dismiss(...people: readonly Person[]): Promise<void> {
    const origins = this.cluster.nodes.map(({ id }) => this.originOf(id));
    for (const { context } of people) this.#inUse.delete(context);
    await Promise.all(people.map(({ context }) => this.#pool.giveBack(context, origins)));
  }

  /** The id of a public room: made when the file's tests name it first, joined by all others. */
  async enter(client: ParleyClient, name: string): Promise<number> {
    const existing = this.#rooms.get(name);
    if (existing !== undefined) {
      const roomId = await existing;
      await client.call("joinRoom", { roomId });
      return roomId;
    }
    const creating = createRooms(client, [name]).then(([roomId = 0]) => roomId);
    this.#rooms.set(name, creating);
    return await creating;
  }
}

async function tellOfFailure(stage: Stage, { name, result }: RunnerTestCase): Promise<void> {
  if (result?.state === "fail") console.log(`When "${name}" failed:\n${await stage.shown()}`);
}

/**
 * The cluster and the Chromium that all files share, for this file's tests. They choose names of people and rooms that no other file has, and put back what
 * they change of the instance; nodes that they killed or stopped run again when the next file begins.
 */
export function sharedStage(): Stage {
  const stage = new Stage();
  beforeAll(async () => {
    const cluster = DevCluster.at(inject("clusterDir"));
    await cluster.heal();
    await stage.open(cluster);
  }, OPEN_MS_MAX);
  // Also after a test of the same file: what it started again may not listen yet.
  beforeEach(() => stage.cluster.heal(), OPEN_MS_MAX);
  afterEach(({ task }) => tellOfFailure(stage, task));
  // Nobody else is there any more.
  afterAll(() => browsers?.close());
  return stage;
}

/** A new cluster for this suite alone, in the Chromium that all share. Nobody has an account yet. */
export function ownStage(nodes?: number): Stage {
  const stage = new Stage();
  let cluster: DevCluster | undefined;
  beforeAll(async () => {
    cluster = await quietCluster(nodes);
    await stage.open(cluster);
  }, OPEN_MS_MAX);
  beforeEach(() => stage.cluster.heal(), OPEN_MS_MAX);
  afterEach(({ task }) => tellOfFailure(stage, task));
  afterAll(async () => {
    await stage.close();
    await cluster?.destroy();
  }, OPEN_MS_MAX);
  return stage;
}
