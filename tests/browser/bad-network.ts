// A Chromium that reaches the nodes through proxies that fail on demand.
import type { Browser } from "playwright-core";
import type { DevCluster } from "../harness/dev-cluster.ts";
import { type Trouble, TroubledLine, throughLines } from "../harness/troubled-line.ts";
import { launchChromium } from "./chromium.ts";

export class BadNetwork {
  readonly browser: Browser;
  readonly lines: readonly TroubledLine[];

  private constructor(browser: Browser, lines: readonly TroubledLine[]) {
    this.browser = browser;
    this.lines = lines;
  }

  static async open(cluster: DevCluster, random: (bound: number) => number): Promise<BadNetwork> {
    const lines = await Promise.all(
      cluster.nodes.map(({ http }) => TroubledLine.open(http, random)),
    );
    return new BadNetwork(await launchChromium(throughLines(lines)), lines);
  }

  lineOf(node: number): TroubledLine {
    const line = this.lines[node - 1];
    if (line === undefined) throw new Error(`there is no node ${node}`);
    return line;
  }

  set trouble(trouble: Trouble) {
    for (const line of this.lines) line.trouble = trouble;
  }

  /** Resets it for reuse, because launching Chromium is slow. */
  async calm(): Promise<void> {
    this.trouble = "pass";
    for (const line of this.lines) line.cutEvery(undefined);
    await Promise.all(this.browser.contexts().map((context) => context.close()));
  }

  async close(): Promise<void> {
    await this.browser.close();
    await Promise.all(this.lines.map((line) => line.close()));
  }
}
