// A real server inside the test's process: real sockets, real files, one node.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { STATE_VERSION } from "@parley/chat/state-version";
import { createLogger } from "@parley/server/logger";
import { ParleyServer } from "../../apps/server/src/server.ts";
import { parseConfig } from "../../packages/config/src/load.ts";
import { freePort } from "./ports.ts";
import { until } from "./until.ts";

export interface RunningServer {
  /** Of the configuration and the data. */
  readonly folder: string;
  readonly address: string;
  readonly port: number;
  readonly http: string;
  /** Its log, as JSON lines. */
  readonly log: readonly string[];
  /** What made it stop by itself. */
  readonly fatal: () => unknown;
  /** `graceMs` is how long work under way may go on. */
  stop(graceMs?: number): Promise<void>;
}

/** Resolves once all features work. `extra` is more YAML. `prepare` adds files to its folder. */
export async function startServer(
  extra = "",
  listenHost = "127.0.0.1",
  prepare: (folder: string) => Promise<void> = async () => {},
): Promise<RunningServer> {
  const folder = mkdtempSync(join(tmpdir(), "parley-server-"));
  await prepare(folder);
  const [port, httpPort] = [await freePort(), await freePort()];
  const node = `{id: 1, host: 127.0.0.1, listen_host: ${listenHost}, port: ${port}, http_port: ${httpPort}, db_path: parley.db}`;
  const yaml = `nodes: [${node}]\n${extra}`;
  const config = parseConfig(join(folder, "config.yaml"), yaml);
  const [self] = config.nodes;
  if (self === undefined) throw new Error("the configuration has no node");
  const log: string[] = [];
  const logger = createLogger("info", {}, { write: (line) => log.push(line) });
  let fatal: unknown;
  const onFatal = (error: unknown) => {
    fatal = error;
  };
  const server = new ParleyServer({ config, self, logger, onFatal, isFirstStart: true });
  await server.start();
  await until(
    () => server.replica?.view().stateVersion === STATE_VERSION,
    "the newest state version",
  );
  return {
    folder,
    address: self.address,
    port,
    http: `http://127.0.0.1:${httpPort}`,
    log,
    fatal: () => fatal,
    stop: async (graceMs = 1_000) => {
      await server.stop(graceMs);
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
