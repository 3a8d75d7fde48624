// The examples in deploy/proxy, with only their addresses and paths changed.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { until } from "../harness/dev-cluster.ts";
import { freePort } from "../harness/joining.ts";
import { configure, startServer, webClient } from "./support/release.ts";
import { missing, ROOT, Shell } from "./support/shell.ts";

const PROXIES = [
  {
    program: "nginx",
    file: "nginx.conf",
    args: '-p "$PWD" -e stderr -c nginx.conf',
    adapt: (site: string, port: number) => `daemon off; master_process off; pid nginx.pid; events {}
      http { access_log off; ${site.replace("listen 443", `listen 127.0.0.1:${port}`)} }`,
  },
  {
    program: "caddy",
    file: "Caddyfile",
    args: "run",
    adapt: (site: string, port: number) =>
      `{\nadmin off\nauto_https off\ndefault_bind 127.0.0.1\n}\n${site.replace("chat.example.org", `localhost:${port}`)}`,
  },
];

export function proxyTests(): void {
  test.for(PROXIES)(
    "$program serves the page and the session at one address, whichever node dies",
    async ({ program, file, args, adapt }, { skip }) => {
      const problem = missing(program, "curl");
      if (problem !== undefined) skip(problem);
      const shell = new Shell(program);
      const port = await freePort();
      const origin = `https://localhost:${port}`;
      const ports = await configure(shell, 3, { public_url: origin });
      await shell.run(`parley certs init; parley certs node --config parley.yaml
        parley certs init --dir public; parley certs node 1 --dir public --host localhost`);
      const site = readFileSync(join(ROOT, "deploy/proxy", file), "utf8")
        .replace(/10\.0\.0\.(\d):8400/g, (_, id) => `127.0.0.1:${Number(ports[id - 1]) + 1_000}`)
        .replace(/\/etc\/[\w/]+\/chat\.example\.org/g, `${shell.dir}/public/node-1`)
        .replace("/etc/ssl/parley-ca.crt", `${shell.dir}/certs/ca.crt`);
      writeFileSync(join(shell.dir, file), adapt(site, port));
      const servers = await Promise.all([1, 2, 3].map((id) => startServer(shell, id)));
      shell.start(`${program} ${args}`);
      const curl = `curl -s --cacert public/ca.crt ${origin}`;
      await until(() => shell.succeeds(`${curl}/readyz -f`), "the proxy");
      expect(await shell.run(`${curl}/metrics -o answer -w '%{http_code}'`)).toBe("404");

      const send = webClient(shell, origin, "public/ca.crt");
      expect(await send()).toBe(1);
      for (const [at, server] of servers.entries()) {
        await server.kill();
        expect(await send()).toBe(at + 2);
        expect(await shell.run(`${curl}/ -f`)).toContain("<script");
        await startServer(shell, at + 1);
      }
    },
  );
}
