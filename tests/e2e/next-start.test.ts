// Even a killed server leaves a compile cache for its next start.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort } from "../harness/ports.ts";
import { ServerProcess } from "../harness/server-process.ts";
import { until } from "../harness/until.ts";

test("what it has compiled is kept once it serves", async ({ onTestFinished }) => {
  const dir = mkdtempSync(join(tmpdir(), "parley-next-"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const port = await freePort();
  const config = join(dir, "cluster.yaml");
  writeFileSync(
    config,
    `nodes: [{id: 1, host: 127.0.0.1, port: ${port}, db_path: n1/parley.db}]\n`,
  );
  const cache = join(dir, "compiled");
  const server = new ServerProcess();
  onTestFinished(() => server.kill());
  const env = { NODE_COMPILE_CACHE: cache, PARLEY_SOURCES: "1" };
  server.run(["--id", "1", "--config", config], { env });
  const readyz = () => fetch(`http://127.0.0.1:${port + 1_000}/readyz`).catch(() => undefined);
  await until(async () => (await readyz())?.status === 200, "the server to be ready");
  await server.kill();
  const kept = readdirSync(cache, { recursive: true, withFileTypes: true });
  // One file per module: about 1,000 for the main thread and 200 for the storage threads.
  expect(kept.filter((entry) => entry.isFile()).length).toBeGreaterThan(500);
});
