// The main job on real parts, with which `npm test` ends.
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parley } from "../harness/command.ts";
import { DevCluster } from "../harness/dev-cluster.ts";
import { sameStateEverywhere } from "../harness/oracle.ts";
import { leaderOf } from "../harness/status.ts";
import { CHROMIUM, launchChromium, Person } from "./chromium.ts";
import { say } from "./steps/composer.ts";

/** Three servers, and the command of somebody who knows all their addresses. */
async function startCluster() {
  const cluster = await DevCluster.start(3);
  onTestFinished(() => cluster.destroy());
  const env = {
    PARLEY_SERVER: cluster.addresses.join(","),
    PARLEY_PASSWORD: "a long password",
    XDG_STATE_HOME: join(cluster.dir, "state"),
  };
  const command = async (line: string) => {
    const { code, stdout, output } = await parley(line.split(" "), { env });
    expect(code, `parley ${line}: ${output}`).toBe(0);
    return stdout;
  };
  return { cluster, command };
}

test("P1, P2, P7: the command's messages outlive the leader, which then catches up", async () => {
  const { cluster, command } = await startCluster();
  await command("register --username bob");
  await command("room create lobby");
  await command("send lobby before");

  const leader = await leaderOf(cluster, true);
  cluster.kill(leader);
  await command("send lobby after");

  await cluster.waitDead(leader);
  await cluster.heal();
  await sameStateEverywhere(cluster);
  const history = await command(`history lobby --server ${cluster.node(leader).grpc}`);
  expect(history.match(/before|after/g)).toEqual(["before", "after"]);
});

test("P3, P5, P7: a browser and the command talk on when the page's server, the leader, is killed", async ({
  skip,
}) => {
  skip(CHROMIUM === undefined, "there is no Chromium");
  const { cluster, command } = await startCluster();
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const leader = await leaderOf(cluster, true);
  const ann = await Person.arrive(browser, "ann", `http://${cluster.node(leader).http}`);
  const shown = () => ann.page.locator(".message .body").allInnerTexts();
  await ann.setUpTeam();
  await ann.createRoom("lobby");
  await command("register --username bob");
  await command("room join lobby");
  await command("send lobby first");
  await expect.poll(shown).toEqual(["first"]);

  cluster.kill(leader);
  await say(ann.page, "second");
  await expect.poll(() => command("history lobby")).toContain("second");
  await command("send lobby third");

  const all = ["first", "second", "third"];
  await expect.poll(shown).toEqual(all);
  expect((await command("history lobby")).match(/first|second|third/g)).toEqual(all);
  expect(ann.complaints).toEqual([]);
});
