// "Test calls" and the reports for operators, with the nodes' relay and with the manual's coturn.
import { spawn, spawnSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { probeTurnUrl } from "@parley/tls/probe";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { pooledParley } from "../../harness/command-pool.ts";
import { freePort } from "../../harness/ports.ts";
import { isReadable } from "../chromium.ts";
import { type Stage, stageForTest } from "../stage.ts";
import { chooseOption, openAccount, openConsole } from "../steps/shell.ts";

const HAS_COTURN = spawnSync("turnserver", ["--version"]).error === undefined;

const results = (page: Page) => expect.poll(() => page.locator(".call-test b").allTextContents());

async function testCalls(page: Page): Promise<void> {
  await openAccount(page);
  await page.getByRole("button", { name: "Test calls" }).click();
}

async function report({ cluster }: Stage, command: string): Promise<string> {
  return (await pooledParley(["cluster", command, "--server", cluster.node(1).grpc])).output;
}

test("P16: a relay works without any setting, and a taken port is named", {
  tags: "extra",
}, async () => {
  const stage = await stageForTest();
  const { cluster } = stage;
  const { page } = await stage.member("olga");
  await openConsole(page, "Team");
  await chooseOption(page.getByLabel("Audio and video calls"), "Always relayed");
  await page.getByText("don't learn each other's network addresses").waitFor();
  await page.goto(stage.originOf(1));
  await testCalls(page);
  await results(page).toEqual(["Works"]);
  await page.getByText("Calls can connect from this network.").waitFor();
  await expect
    .poll(() => report(stage, "doctor"), { interval: 500 })
    .toMatch(/ok +calls: This machine reaches the relay on n1/);

  const { port } = new URL(stage.originOf(1));
  cluster.kill(1);
  await cluster.waitDead(1);
  await using other = createSocket("udp4").bind(Number(port), "127.0.0.1");
  await once(other, "listening");
  await cluster.heal();
  await page.getByRole("button", { name: "Test again" }).click();
  await expect
    .poll(() => report(stage, "status"), { interval: 500 })
    .toMatch(new RegExp(`no call connects.*\nn1: .*${port}`));
  await results(page).toEqual(["Blocked"]);
  await page.getByText(`UDP port ${port}`).waitFor();
  await isReadable(page, "the test of calls");
});

/** Runs the manual's configuration on loopback. Resolves with its URL. */
async function startCoturn(folder: string, secret: string): Promise<string> {
  const manual = readFileSync(new URL("../../../docs/operating/calls.md", import.meta.url), "utf8");
  const port = await freePort();
  const file = join(folder, `${port}.conf`);
  const settings = (/```ini\n(.*?)```/s.exec(manual)?.[1] ?? "")
    .replaceAll("203.0.113.5", "127.0.0.1")
    .replace("3478", `${port}`)
    .replace("SECRET", secret);
  writeFileSync(file, `${settings}allow-loopback-peers\nno-tls\nno-dtls\n`);
  const files = ["--log-file=stdout", `--pidfile=${file}.pid`, `--db=${file}.db`];
  const coturn = spawn("turnserver", ["-c", file, ...files], { stdio: "ignore" });
  onTestFinished(() => void coturn.kill("SIGKILL"));
  const url = `turn:127.0.0.1:${port}`;
  await expect.poll(() => probeTurnUrl(url)).toBeUndefined();
  return url;
}

test("P16: coturn relays over UDP and TCP, and a wrong secret is named", async ({ skip }) => {
  skip(!HAS_COTURN, "it needs coturn");
  const folder = mkdtempSync(join(tmpdir(), "parley-coturn-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const right = await startCoturn(folder, "shared");
  const wrong = await startCoturn(folder, "another");
  const turn = {
    urls: [right, `${right}?transport=tcp`, wrong],
    secret_file: join(folder, "secret"),
  };
  writeFileSync(turn.secret_file, "shared\n");
  const stage = await stageForTest({ settings: `calls: ${JSON.stringify({ turn })}` });
  const { page } = await stage.member("olga");
  await testCalls(page);
  await results(page).toEqual(["Works", "Works", "Access refused"]);
  await expect
    .poll(() => report(stage, "doctor"), { interval: 500 })
    .toContain(`FAIL outside services: turn: Can't relay through ${wrong} (`);
});
