// How long a new visitor and `curl` wait when the first address of the name is dead. It needs
// root, for network namespaces.
import { CHROMIUM } from "../../tests/browser/chromium.ts";
import { DIRECTORY, DOMAIN, SmallInternet, VISITOR } from "../../tests/harness/small-internet.ts";
import { until } from "../../tests/harness/until.ts";
import { median } from "../stats.ts";

const ROUNDS = 3;
const WAIT_MS_MAX = 300_000;
const ORIGIN = `https://${DOMAIN}`;
/** Machine 1 serves. Machine 2 runs nothing, and machines 3 and 4 are unplugged. */
const FIRST = {
  runs: [],
  "refuses connections": [2],
  "is silent": [3],
  "and the second are silent": [3, 4],
};

async function secondsOf(visit: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await visit();
  return Math.round((performance.now() - startMs) / 100) / 10;
}

const net = await SmallInternet.make([1, 2, 3, 4]);
try {
  await net.openAuthority();
  await net.point(DOMAIN, [1]);
  const settings = net.save("s.yaml", `https: {acme: {directory: "${DIRECTORY}"}}`);
  await net.server(1).setUp("init", "--domain", DOMAIN, "--settings", settings);
  await until(async () => (await net.curl(ORIGIN)).code === 0, "the certificate");
  for (const n of [3, 4]) {
    await net.machines.remember(VISITOR, n);
    await net.machines.cable(n, "down");
  }
  await using browser = await net.launch(CHROMIUM ?? "");
  const curl = async (...flags: string[]) => {
    const { code } = await net.curl(...flags, ORIGIN);
    if (code !== 0) throw new Error(`curl has ended with ${code}`);
  };
  const visits = {
    async Chromium() {
      await using context = await browser.newContext();
      context.setDefaultTimeout(WAIT_MS_MAX);
      const page = await context.newPage();
      await page.goto(ORIGIN, { waitUntil: "commit" });
      await page.getByLabel("Username").waitFor();
    },
    curl: () => curl(),
    "curl --connect-timeout 6": () => curl("--connect-timeout", "6"),
    async "parley leader"() {
      const { code, output } = await net.parley("leader", "--server", DOMAIN);
      if (code !== 0) throw new Error(output);
    },
  };
  for (const [what, first] of Object.entries(FIRST)) {
    await net.point(DOMAIN, [...first, 1]);
    for (const [who, visit] of Object.entries(visits)) {
      const times = [await secondsOf(visit)];
      // A long wait is a fixed timeout, which does not vary.
      while (times.length < ROUNDS && median(times) < 30) times.push(await secondsOf(visit));
      console.log(`The first machine ${what}: ${who} waits ${median(times)} s.`);
    }
  }
} finally {
  await net.destroy();
}
