// From a checkout of the last release to the package, on the same data.
import { STATE_VERSION } from "@parley/chat";
import { expect, onTestFinished, test } from "vitest";
import { Crowd } from "../harness/crowd.ts";
import { HAS_HISTORY, LAST_RELEASE, programBefore } from "../harness/program-before.ts";
import { statusOf } from "../harness/status.ts";
import { until } from "../harness/until.ts";
import { verify } from "../harness/verify.ts";
import { configure, serverCommand, startServer } from "./support/release.ts";
import { Shell } from "./support/shell.ts";

export function upgradeTests(): void {
  test("the package replaces a checkout while people write, and nobody sees an error", async (context) => {
    const shell = new Shell("upgrade");
    context.skip(!HAS_HISTORY, "this clone has no history");
    const before = programBefore(LAST_RELEASE);
    const ports = await configure(shell, 3);
    const addresses = ports.map((port) => `127.0.0.1:${port}`);
    const stateVersion = async () => (await statusOf(addresses[0] ?? ""))?.stateVersion;
    const ready = (port = 0) =>
      until(() => shell.succeeds(`curl -fs 127.0.0.1:${port + 1_000}/readyz`), "a ready node");
    const servers = ports.map((_, at) =>
      shell.start(serverCommand(at + 1).replace("parley", `"${process.execPath}" ${before}`)),
    );
    for (const port of ports) await ready(port);
    const crowd = await Crowd.gather({ servers: addresses, writers: 4, subscribers: 2, rooms: 2 });
    onTestFinished(() => crowd.close());

    expect(await stateVersion()).toBeLessThan(STATE_VERSION);
    for (const [at, server] of servers.entries()) {
      await server.stop();
      await startServer(shell, at + 1);
      await ready(ports[at]);
      const wanted = crowd.acknowledged.length + 50;
      await until(() => crowd.acknowledged.length > wanted, "acknowledgements");
    }
    await until(async () => (await stateVersion()) === STATE_VERSION, "the version to rise");
    await verify(crowd, addresses);
  });
}
