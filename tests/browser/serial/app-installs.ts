import { addBotToken, BotTokenKind } from "@parley/client";
import { App, Assistant, LogLevel } from "@slack/bolt";
import { describe, test } from "vitest";
import { ASSISTANT, withBot } from "../../apps/workspace.ts";
import { freePort } from "../../harness/ports.ts";
import { CHROMIUM, hasNoViolations } from "../chromium.ts";
import { OWNER, sdkReturns } from "../sdk-person.ts";
import { composer } from "../steps/composer.ts";
import { connected } from "../steps/shell.ts";
import { stage } from "./stage.ts";

describe.skipIf(CHROMIUM === undefined)("installing apps", { concurrent: false }, () => {
  test("Bolt's assistant is installed by OAuth, and then streams its answer", async ({
    expect,
    onTestFinished,
  }) => {
    const owner = await sdkReturns(stage.cluster, OWNER);
    onTestFinished(() => owner.close());
    const [origin, port] = [stage.originOf(1), await freePort()];
    const { account, appToken, applyManifest, name } = await withBot(owner, origin);
    onTestFinished(async () => void (await owner.call("deleteBot", { botId: account.id })));
    const home = `http://127.0.0.1:${port}/slack`;
    await applyManifest({
      ...ASSISTANT,
      oauth_config: { redirect_urls: [`${home}/oauth_redirect`], scopes: { bot: ["im:history"] } },
    });
    const kind = BotTokenKind.BOT_TOKEN_KIND_CLIENT_SECRET;
    const clientOptions = { slackApiUrl: `${origin}/api/` };
    const authorizationUrl = `${origin}/oauth/v2/authorize`;
    const app = new App({
      ...{ appToken, socketMode: true, port, clientOptions, logLevel: LogLevel.ERROR },
      ...{
        clientId: String(account.id),
        clientSecret: await addBotToken(owner, account, { kind }),
      },
      stateSecret: "a secret of the app",
      scopes: ["chat:write"],
      installerOptions: {
        ...{ authorizationUrl, clientOptions, directInstall: true },
        callbackOptions: { success: (_, __, ___, response) => void response.end("Installed") },
      },
    });
    const [mayAnswer, mayEnd] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    app.assistant(
      new Assistant({
        threadStarted: async () => {},
        async userMessage({ setStatus, sayStream }) {
          await setStatus("is thinking…");
          await mayAnswer.promise;
          const stream = sayStream({ buffer_size: 1 });
          const task = { type: "task_update", id: "1", title: "Asked the oracle" } as const;
          await stream.append({
            chunks: [{ ...task, status: "complete", details: "It took long." }],
          });
          await stream.append({ markdown_text: "It is **forty" });
          await mayEnd.promise;
          await stream.stop({ markdown_text: "-two**." });
        },
      }),
    );
    await app.start();
    onTestFinished(async () => void (await app.stop()));

    const roomId = (await owner.call("openDirect", { username: name })).room?.id ?? 0;
    const { page } = await stage.browserOf(owner, { path: `/r/${roomId}` });
    await connected(page);
    await page.goto(`${authorizationUrl}?client_id=${account.id}&redirect_uri=http://127.0.0.1:1/`);
    await page.getByText("manifest does not name").waitFor();
    expect(await page.getByRole("button", { name: "Allow" }).count()).toBe(0);
    await page.goto(`${home}/install`);
    await page.getByRole("heading", { name: `Install ${name}?` }).waitFor();
    await page.getByText("read and search its rooms").waitFor();
    await hasNoViolations(page);
    await page.getByRole("button", { name: "Allow" }).click();
    await page.getByText("Installed").waitFor();

    await page.goto(`${origin}/r/${roomId}`);
    await connected(page);
    await composer(page).fill("What is the answer?");
    await composer(page).press("Enter");
    await page.waitForURL(/thread=1/);
    await page.getByText("is thinking…").waitFor();
    mayAnswer.resolve();
    await page.getByText("It is **forty").waitFor();
    await page.getByText("is thinking…").waitFor({ state: "detached" });
    mayEnd.resolve();
    await page.locator("strong", { hasText: "forty-two" }).waitFor();
  });
});
