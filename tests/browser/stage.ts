// The cluster and the Chromium that browser tests run against.
import type { ParleyClient } from "@parley/client";
import type { Browser, BrowserContext } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, type RunnerTestCase } from "vitest";
import type { DevCluster } from "../harness/dev-cluster.ts";
import { BrowserPool, ORDINARY } from "./browser-pool.ts";
import { CHROMIUM, launchChromium, Person } from "./chromium.ts";
import { quietCluster } from "./quiet-cluster.ts";
import { createRooms, haveGeneral, haveOwner, sdkPerson, sdkReturns } from "./sdk-person.ts";
import { composer } from "./steps/composer.ts";

/** For tests that share people or a cluster, and so must not overlap. */
export const ONE_BY_ONE = { concurrent: false } as const;

const OPEN_MS_MAX = 180_000;

/** Shared by a file's stages. */
let sharedChromium: Promise<Browser> | undefined;
let browsers: BrowserPool | undefined;

export interface Place {
  /** The node that serves the page; left out: 1. */
  readonly node?: number;
  /** The public room that is open in the page, see `enter`; left out: none. */
  readonly room?: string;
  /** The path to open when there is no `room`. */
  readonly path?: string;
  /** Enables the service worker, which adds a quarter to the page's cost. */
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

  /** Describes every open page, for a failed test. */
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

  /** A visitor who is not signed in. */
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

  /** A new account, signed in without using the form. */
  async member(name: string, place: Place = {}): Promise<Person> {
    return await this.#seated(await sdkPerson(this.cluster, name), place);
  }

  async #seated(client: ParleyClient, place: Place): Promise<Person> {
    try {
      return await this.browserOf(client, place);
    } finally {
      await client.close();
    }
  }

  /** A browser with the session of an SDK client. */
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
   * Frees their browsers for reuse. If more than size and theme was changed, close the context
   * instead.
   */
  async dismiss(...people: readonly Person[]): Promise<void> {
    const origins = this.cluster.nodes.map(({ id }) => this.originOf(id));
    for (const { context } of people) this.#inUse.delete(context);
    await Promise.all(people.map(({ context }) => this.#pool.giveBack(context, origins)));
  }

  /** Creates the public room on first use, and joins it after that. Returns its id. */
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

export async function tellOfFailure(stage: Stage, { name, result }: RunnerTestCase): Promise<void> {
  if (result?.state === "fail") console.log(`When "${name}" failed:\n${await stage.shown()}`);
}

/**
 * A cluster with an owner and #general, for a whole file. Its tests must use unique names and undo
 * changes to the instance. Killed or stopped nodes are restarted for them.
 */
export function sharedStage(): Stage {
  afterAll(async () => await (await sharedChromium)?.close(), OPEN_MS_MAX);
  const stage = ownStage();
  beforeAll(async () => {
    await haveOwner(stage.cluster);
    await haveGeneral(stage.cluster);
  }, OPEN_MS_MAX);
  return stage;
}

/** A new cluster without accounts, for one suite. */
export function ownStage(nodes?: number): Stage {
  const stage = new Stage();
  let cluster: DevCluster | undefined;
  beforeAll(async () => {
    cluster = await quietCluster(nodes);
    await stage.open(cluster);
  }, OPEN_MS_MAX);
  // A node that an earlier test restarted may not be listening yet.
  beforeEach(() => stage.cluster.heal(), OPEN_MS_MAX);
  afterEach(({ task }) => tellOfFailure(stage, task));
  afterAll(async () => {
    await stage.close();
    await cluster?.destroy();
  }, OPEN_MS_MAX);
  return stage;
}
