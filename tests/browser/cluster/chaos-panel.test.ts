// The chaos panel of `parley dev` kills and isolates nodes while its checker counts.
import { beforeAll, describe, expect, test } from "vitest";
import type { DevCluster } from "../../harness/dev-cluster.ts";
import { until } from "../../harness/until.ts";
import { stageForFile, stageForTest } from "../stage.ts";
import { openCluster, servingNode } from "../steps/shell.ts";

const stage = stageForFile({ nodes: 3 });

async function panelOf(cluster: DevCluster): Promise<string> {
  const found = () => /http:\/\/127\.0\.0\.1:\d+\/[\w-]{20,}\//.exec(cluster.output)?.[0];
  await until(() => found() !== undefined, "the panel's link");
  return found() ?? "";
}

describe("the chaos panel", () => {
  let panel: string;

  beforeAll(async () => {
    panel = await panelOf(stage.cluster);
  });

  test("its checker leaves the first account to a person", async () => {
    const empty = await stageForTest();
    const { page } = await empty.arrive("an operator", { path: await panelOf(empty.cluster) });
    await page.locator("#checker").click();
    await page.getByText("create your own account first").waitFor();
  });

  test("P1, P2: kills and restarts by its buttons; nothing lost, nothing doubled, and the nodes are told apart", async () => {
    const { page } = await stage.arrive("an operator", { path: panel });
    const checker = page.locator("#checker");
    await checker.click();
    const count = async (name: string) => {
      const text = await page.locator(`[data-count="${name}"]`).textContent();
      return Number((text ?? "").replace(/\D/g, ""));
    };
    await until(async () => (await count("acknowledged")) > 5, "the checker to write");
    const leader = await page.locator("li", { hasText: "leader" }).locator("strong").textContent();
    await page.getByRole("button", { name: `Kill -9 ${leader}` }).click();
    await page.locator('li[data-state="dead"]', { hasText: leader ?? "" }).waitFor();
    await until(async () => {
      const now = page.locator("li", { hasText: "leader" }).locator("strong");
      return (await now.count()) === 1 && (await now.textContent()) !== leader;
    }, "another one to lead");
    const before = await count("acknowledged");
    await until(async () => (await count("acknowledged")) > before + 10, "it to go on");
    await page.getByRole("button", { name: `Restart ${leader}` }).click();
    await page.locator('li[data-state="running"]', { hasText: leader ?? "" }).waitFor();
    const paused = page.locator("li", { hasText: "follower" }).first();
    const name = (await paused.locator("strong").textContent()) ?? "";
    await page.getByRole("button", { name: `Pause ${name}` }).click();
    await page.locator('li[data-state="paused"]').waitFor();
    const during = await count("acknowledged");
    await until(async () => (await count("acknowledged")) > during + 10, "it to go on again");
    await page.getByRole("button", { name: `Resume ${name}` }).click();
    await until(async () => (await page.locator('li[data-state="paused"]').count()) === 0, "it");
    await checker.click();
    await page.getByRole("button", { name: "Start the checker" }).waitFor();
    expect(await count("lost")).toBe(0);
    expect(await count("doubled")).toBe(0);
    expect(await count("sent")).toBeGreaterThan(25);
  });

  test("P1, P2, P6: nodes are cut off from the others, and from clients; the page's cluster view shows who lags, and nothing is lost", {
    tags: "extra",
  }, async () => {
    const { page } = await stage.arrive("an operator", { path: panel });
    const count = async (name: string) => {
      const text = await page.locator(`[data-count="${name}"]`).textContent();
      return Number((text ?? "").replace(/\D/g, ""));
    };
    const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
    const goesOn = async () => {
      const before = await count("acknowledged");
      await until(async () => (await count("acknowledged")) > before + 10, "the checker to go on");
    };
    const card = (node: number) =>
      page.locator("li").filter({ has: page.getByText(`node ${node}`, { exact: true }) });
    /** An isolated leader briefly still claims to lead. */
    const leadersBut = async (one: number) => {
      const names = await page
        .locator("li", { hasText: "leader" })
        .locator("strong")
        .allTextContents();
      return names.map((name) => Number(name.replace(/\D/g, ""))).filter((id) => id !== one);
    };
    const leaderBut = async (one: number) => {
      let leader = 0;
      await until(async () => {
        [leader = 0] = await leadersBut(one);
        return leader > 0;
      }, "somebody to lead");
      return leader;
    };
    const first = await leaderBut(0);
    const served = first === 3 ? 2 : 3;
    const person = await stage.member("watcher", { node: served });
    await openCluster(person.page);
    const row = (node: number) =>
      person.page
        .getByRole("row")
        .filter({ has: person.page.getByText(`${node}`, { exact: true }) });
    await page.getByRole("button", { name: "Start the checker" }).click();
    await until(async () => (await count("acknowledged")) > 5, "the checker to write");

    await press(`Cut off node ${first}`);
    await card(first).and(page.locator('[data-state="cut-off"]')).waitFor();
    await until(async () => (await card(first).textContent())?.includes("cut off") === true, "it");
    await leaderBut(first);
    await goesOn();
    const lag = async () => Number(await row(first).getByRole("cell").last().textContent());
    await until(async () => (await lag()) > 10, "the page to show that it lags");
    const namesLeader = async () =>
      person.page
        .getByText(`node ${await leaderBut(first)} is the leader`)
        .last()
        .isVisible();
    await expect.poll(namesLeader).toBe(true);
    await press(`Heal node ${first}`);
    await card(first).and(page.locator('[data-state="running"]')).waitFor();
    await until(async () => (await lag()) < 10, "it to catch up");
    await goesOn();

    // Isolation cuts off clients too, so the page moves on.
    const serving = await servingNode(person.page);
    await press(`Isolate node ${serving}`);
    await expect.poll(() => servingNode(person.page)).not.toBe(serving);
    await goesOn();
    await press(`Heal node ${serving}`);
    await page.locator('[data-state="cut-off"]').waitFor({ state: "detached" });
    await goesOn();
    await press("Stop the checker");
    await page.getByRole("button", { name: "Start the checker" }).waitFor();
    expect(await count("lost")).toBe(0);
    expect(await count("doubled")).toBe(0);
  });

  test("P10: only under its link, by its own name, from its own page", async () => {
    const { origin, host } = new URL(panel);
    const status = async (url: string, init?: RequestInit) => (await fetch(url, init)).status;
    expect(await status(panel)).toBe(200);
    expect(await status(`${origin}/`)).toBe(404);
    expect(await status(`${origin}/guess/state`)).toBe(404);
    const act = (headers: Readonly<Record<string, string>>) =>
      status(`${panel}act`, { method: "POST", headers, body: '{"cmd":"kill","node":1}' });
    expect(await act({})).toBe(404);
    expect(await act({ origin: "http://evil.example" })).toBe(404);
    expect(await act({ origin: `http://localhost:${host.split(":")[1]}` })).toBe(404);
    expect(stage.cluster.node(1).pid).not.toBeNull();
    const answer = await fetch(`${panel}act`, {
      method: "POST",
      headers: { origin },
      body: JSON.stringify({ cmd: "kill", node: "x".repeat(5_000) }),
    });
    expect(await answer.json()).toMatchObject({ ok: false });
  });
});
