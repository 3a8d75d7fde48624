// The console's screen for the servers. tests/e2e/cluster/reports.test.ts checks its data.
import { expect, test } from "vitest";
import { hasNoViolations } from "../chromium.ts";
import { stageForTest } from "../stage.ts";

test("P16: an admin sees which server is down, and no old report once all are", async () => {
  const stage = await stageForTest({ nodes: 3 });
  const { page } = await stage.browserOf(await stage.client("olga"), { path: "/admin/servers" });
  const health = () => page.locator(".server-health").allTextContents();
  await expect.poll(health).toEqual(["OK", "OK", "OK"]);
  await page.getByText("Any 1 machine may fail").waitFor();
  await page.locator('.pill[data-well="true"]').waitFor();

  await stage.cluster.control("kill", 3);
  await expect.poll(health).toEqual(["OK", "OK", "Down"]);
  await page.getByRole("alert").getByText("Server n3 isn't responding.").waitFor();
  await page.getByText("n3 is down. No machine may fail").waitFor();
  await hasNoViolations(page, "the servers");
  await page.locator('.pill[data-well="false"]', { hasText: "Server n3" }).waitFor();
  await page.getByRole("link", { name: "Overview" }).click();
  await page.getByText("2 of 3 up").waitFor();
  expect(await page.locator(".review").count()).toBe(0);
  await page.getByRole("alert").filter({ hasText: "Server n3" }).getByRole("link").click();

  await stage.cluster.stop();
  await page.getByText("No server answers").waitFor();
  expect(await health()).toEqual([]);
});
