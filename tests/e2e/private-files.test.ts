// Only the server's user can access a chat's files, whatever the umask.
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort } from "../harness/ports.ts";
import { ServerProcess } from "../harness/server-process.ts";
import { until } from "../harness/until.ts";

test("nobody else can read what a server writes", async ({ onTestFinished }) => {
  const dir = mkdtempSync(join(tmpdir(), "parley-private-"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const umask = process.umask(0o022);
  onTestFinished(() => {
    process.umask(umask);
  });
  const port = await freePort();
  const config = join(dir, "cluster.yaml");
  writeFileSync(
    config,
    `nodes: [{id: 1, host: 127.0.0.1, port: ${port}, db_path: n1/parley.db}]\n`,
  );
  const server = new ServerProcess();
  onTestFinished(() => server.kill());
  server.run(["--id", "1", "--config", config]);
  const readyz = () => fetch(`http://127.0.0.1:${port + 1_000}/readyz`).catch(() => undefined);
  await until(async () => (await readyz())?.status === 200, "the server to be ready");
  const made = ["n1", ...readdirSync(join(dir, "n1")).map((name) => join("n1", name))];
  expect(made).toContain("n1/parley.db-chat-000001-wal");
  const open = made.filter((name) => (statSync(join(dir, name)).mode & 0o077) !== 0);
  expect(open).toEqual([]);
});
