import { readFileSync } from "node:fs";
import { describe, test } from "vitest";
import { CHROMIUM, hasNoViolations } from "../chromium.ts";
import { stage } from "../parallel.ts";
import { say } from "../steps/composer.ts";
import { openAccount } from "../steps/shell.ts";

const SLOW = { timeout: 300_000, concurrent: true, tags: "slow" };

describe.skipIf(CHROMIUM === undefined)("one's own data", SLOW, () => {
  test("is saved as a zip from the settings", async ({ expect }) => {
    const person = await stage.member("leaver", { room: "departures" });
    const { page } = person;
    await say(page, "take this along");
    await openAccount(page, "Security");
    const saved = page.waitForEvent("download", { timeout: 120_000 });
    await page.getByRole("button", { name: "Export my data" }).click();
    const zip = readFileSync(await (await saved).path(), "utf8");
    expect(zip).toMatch(/^PK.*users\.json.*take this along.*channels\.json/s);
    await hasNoViolations(page);
    await stage.dismiss(person);
  });
});
