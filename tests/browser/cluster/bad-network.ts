// A Chromium that reaches the nodes through proxies that fail on demand.
import type { Browser, BrowserContext } from "playwright-core";
import { onTestFinished } from "vitest";
import type { DevCluster } from "../../harness/dev-cluster.ts";
import { type Trouble, TroubledLine, throughLines } from "../../harness/troubled-line.ts";
import { chromiumForTest } from "../stage.ts";

export class BadNetwork {
  readonly browser: Browser;
  readonly lines: readonly TroubledLine[];

  private constructor(browser: Browser, lines: readonly TroubledLine[]) {
    this.browser = browser;
    this.lines = lines;
  }

  /** It closes when the test ends. */
  static async open(cluster: DevCluster, random: (bound: number) => number): Promise<BadNetwork> {
    const lines = await Promise.all(
      cluster.nodes.map(({ http }) => TroubledLine.open(http, random)),
    );
    for (const line of lines) onTestFinished(() => line.close());
    return new BadNetwork(await chromiumForTest(throughLines(lines)), lines);
  }

  lineOf(node: number): TroubledLine {
    const line = this.lines[node - 1];
    if (line === undefined) throw new Error(`there is no node ${node}`);
    return line;
  }

  /** Also ends open connections, which would keep a core of Chromium busy while it is offline. */
  async setOffline(context: BrowserContext, isOffline: boolean): Promise<void> {
    this.trouble = isOffline ? "refused" : "pass";
    await context.setOffline(isOffline);
  }

  set trouble(trouble: Trouble) {
    for (const line of this.lines) line.trouble = trouble;
  }
}
