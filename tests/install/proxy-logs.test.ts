// What the shipped proxy files log. A stand-in plays the nodes, so that it can fail in each way.
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:https";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { ROUTES } from "../../apps/server/src/routes.ts";
import { pooledParley } from "../harness/command-pool.ts";
import { freePort } from "../harness/ports.ts";
import { until } from "../harness/until.ts";
import { HTTP_OFFSET } from "./support/proxied-cluster.ts";
import { CADDY, exampleFor, NGINX, type ProxyExample } from "./support/proxy-examples.ts";
import { missing, Shell, WORK } from "./support/shell.ts";

const SECRET = "Zq7hush_Xw3-Lk9pVt2mRa";
/** Too large for nginx's memory, so that it goes to a file. */
const LARGE = "x".repeat(100_000);

/** Every route with a secret in each parameter and in its query, and what people mistype. */
const CALLS: readonly (readonly [method: string, path: string])[] = [
  ...ROUTES.filter(({ path }) => path !== "/readyz").map(
    ({ method, path }) => [method, `${path.replace(/:\w+|\*/g, SECRET)}?token=${SECRET}`] as const,
  ),
  ["GET", `/sign-on?code=${SECRET}&state=${SECRET}`],
  ["GET", `/api/auth.test?token=${SECRET}`],
  ["POST", `/api/chat.postMessage?token=${SECRET}`],
  ["POST", "/v1/Chat/Send"],
  ["GET", `/join%23${SECRET}`],
  ...["/hook/", "//hooks/", "/Hooks/", "/%68ooks/", "/chat/hooks/"].map(
    (start) => ["POST", start + SECRET] as const,
  ),
];

async function startProxy({ program, file, args, adapt }: ProxyExample) {
  const shell = new Shell(`logs-${program}`);
  const read = (name: string) => readFileSync(join(shell.dir, name), "utf8");
  for (const dir of ["certs", "public"]) {
    await pooledParley(["certs", "init", "--dir", dir], { cwd: shell.dir });
    await pooledParley(["certs", "node", "1", "--dir", dir, "--host", "localhost"], {
      cwd: shell.dir,
    });
  }
  const [nodePort, port] = [await freePort(), await freePort()];
  const pair = { cert: read("certs/node-1.crt"), key: read("certs/node-1.key") };
  const node = createServer(pair, (incoming, answer) => {
    const fault = incoming.url === "/writable" ? undefined : incoming.headers["x-fault"];
    incoming.resume().on("end", () => {
      answer.setHeader("content-location", incoming.url ?? "");
      if (fault === "midway") answer.write("half", () => answer.destroy());
      else if (fault === "silent") answer.destroy();
      else answer.end("ok");
    });
  });
  await once(node.listen(nodePort + HTTP_OFFSET, "127.0.0.1"), "listening");
  const stopNode = () => node.close().closeAllConnections();
  onTestFinished(stopNode);

  // Caddy has no access log until one is added, as the manual says.
  const site = exampleFor(shell.dir, file, [nodePort, nodePort, nodePort]).replace(
    "respond /metrics",
    "log {\noutput file calls.log\nimport without_secrets\n}\n$&",
  );
  writeFileSync(join(shell.dir, file), adapt(site, port));
  const proxy = shell.start(`${program} ${args}`);

  const ca = read("public/ca.crt");
  /** Resolves with the status, or with 0 if there was none. */
  const ask = (method: string, path: string, more = {}) =>
    new Promise<number>((resolve) => {
      const referer = `https://localhost/mail/${SECRET}`;
      const headers = { referer, authorization: `Bearer ${SECRET}`, ...more };
      request({ host: "localhost", port, method, path, headers, ca, agent: false }, (answer) =>
        answer.resume().on("close", () => resolve(answer.statusCode ?? 0)),
      )
        .on("error", () => resolve(0))
        .end(method === "POST" ? LARGE : undefined);
    });
  await until(async () => (await ask("GET", "/readyz")) === 200, program);
  return { dir: shell.dir, proxy, ask, stopNode, calls: () => read("calls.log") };
}

afterAll(() => rmSync(WORK, { recursive: true, force: true }));

test.for([NGINX, CADDY])(
  "$program logs requests and failures, but no secret",
  { tags: "extra" },
  async (example, { skip }) => {
    const problem = missing(example.program);
    skip(problem !== undefined, problem);
    const { dir, proxy, ask, stopNode, calls } = await startProxy(example);
    const askAll = async (headers = {}) =>
      new Set(await Promise.all(CALLS.map(([method, path]) => ask(method, path, headers))));

    // A busy machine can miss the proxy's second for a handshake, above all with many at once.
    for (const [method, path] of CALLS) {
      const status = path.startsWith("/metrics") ? 404 : 200;
      await expect.poll(() => ask(method, path), { message: path }).toBe(status);
    }
    await askAll({ "x-fault": "midway" });
    await askAll({ "x-fault": "silent" });
    stopNode();
    expect(await askAll()).not.toContain(200);
    if (example === NGINX) {
      // As with a full disk, nginx can't keep the body, and calls that critical.
      rmSync(join(dir, "bodies"), { recursive: true });
      expect(await ask("POST", `/hooks/${SECRET}`)).toBe(500);
    }

    await ask("GET", "/readyz", { referer: "" });
    await until(() => proxy.output.some((line) => /error.*\/readyz/.test(line)), "the reason");
    await ask("GET", "/last");
    await until(() => calls().includes("/last"), "the last request's line");
    await proxy.kill();
    const lines = [...calls().split("\n"), ...proxy.output];
    expect(lines.filter((line) => line.includes(SECRET)).slice(0, 3)).toEqual([]);
    for (const route of ["/hooks", "/sign-on", "/api/chat.postMessage", "/v1/Chat/Send"]) {
      expect(calls()).toMatch(new RegExp(`${route}[ "].*\\b200\\b`));
      expect(calls()).toMatch(new RegExp(`${route}[ "].*\\b50[23]\\b`));
    }
  },
);
