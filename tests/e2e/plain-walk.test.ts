import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { claimFreePorts } from "../../apps/dev/src/ports.ts";
import { parley } from "../harness/command.ts";
import { ServerProcess } from "../harness/server-process.ts";
import { until } from "../harness/until.ts";

test("three servers, a chat without arguments, and a fourth server", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "parley-walk-"));
  const ports = await claimFreePorts(14_500, 4);
  if (ports === undefined) throw new Error("no free ports");
  const servers: ServerProcess[] = [];
  onTestFinished(async () => {
    await Promise.all(servers.map((server) => server.kill()));
    ports.release();
    rmSync(cwd, { recursive: true, force: true });
  });
  const at = (id: number) => `localhost:${ports.base + id}`;
  const write = (text: string) => appendFileSync(join(cwd, "config.yaml"), text);
  const list = (id: number) =>
    write(
      `  - id: "${id}"\n    host: "localhost"\n    port: ${ports.base + id}\n    db_path: "./node${id}/chat.db"\n`,
    );
  const start = (id: number) => {
    const server = new ServerProcess();
    server.run(["--id", `${id}`, "--config", "config.yaml"], { cwd });
    servers.push(server);
  };
  const env = { XDG_STATE_HOME: join(cwd, "state"), PARLEY_PASSWORD: "correct horse" };
  const run = (line: string, input = "") => parley(line.split(" "), { cwd, env, input });
  const done = (out: string) => ({ code: 0, stdout: expect.stringContaining(out) });

  write("nodes:\n");
  [1, 2, 3].forEach(list);
  [1, 2, 3].forEach(start);
  await until(() => servers.every((one) => one.says('"event":"serving"')), "three servers");
  await run("chat --register --username owner");
  expect(await run("register --username ann")).toMatchObject(done("Welcome, ann"));
  expect(await run("chat", "/create lobby\nhello\n")).toMatchObject(done("hello"));

  // Ann doesn't own the instance, but this user owns the data.
  list(4);
  start(4);
  expect(await run(`add-server ${at(1)} 4 ${at(4)}`)).toMatchObject(done("voters n1 n2 n3 n4"));
  expect(await run(`history lobby --server ${at(4)}`)).toMatchObject(done("hello"));

  await Promise.all(servers.slice(0, 2).map((server) => server.kill()));
  const isAlone = async () => (await run("leader --timeout 1")).code !== 0;
  await expect.poll(isAlone, { timeout: 60_000 }).toBe(true);
  const refused = await run("login --username ann --timeout 2");
  expect(refused).toMatchObject({
    code: 4,
    stderr: expect.stringContaining("too many servers are down"),
  });
}, 180_000);
