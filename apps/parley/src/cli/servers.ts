// Which servers a command talks to.
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { ParleyError } from "@parley/protocol";
import { DEV_FOLDER, DEV_NODES } from "../config/defaults.ts";
import { clusterFilePath, readClusterFile } from "../dev/cluster-file.ts";
import { DEFAULT_BASE_PORT, HOST } from "../dev/ports.ts";
import { addressList } from "./arguments.ts";
import type { CommonFlags } from "./connection.ts";
import { savedSignIns } from "./saved-sign-ins.ts";
import { UsageError } from "./usage-error.ts";

/** The dev cluster's data folder at or above `folder`, as `git` finds its repository. */
function devFolderAbove(folder: string): string | undefined {
  for (let at = folder; ; at = dirname(at)) {
    const candidate = join(at, DEV_FOLDER);
    if (existsSync(clusterFilePath(candidate))) return candidate;
    if (dirname(at) === at) return undefined;
  }
}

/** The dev cluster's folder, if these are its servers. */
export function devFolderOf(servers: readonly string[], folder: string): string | undefined {
  const found = devFolderAbove(folder);
  const nodes = found === undefined ? [] : readClusterFile(found)?.nodes;
  return nodes?.some(({ grpc }) => servers.includes(grpc)) ? found : undefined;
}

const DEFAULT_SERVERS = Array.from(
  { length: DEV_NODES },
  (_, at) => `${HOST}:${DEFAULT_BASE_PORT + at + 1}`,
);

function fromEnvironment({ PARLEY_SERVER = "" }: NodeJS.ProcessEnv): readonly string[] | undefined {
  if (PARLEY_SERVER === "") return undefined;
  try {
    return addressList(PARLEY_SERVER);
  } catch (cause) {
    throw new UsageError(`PARLEY_SERVER: ${(cause as Error).message}`);
  }
}

function ofDevCluster(folder: string): readonly string[] | undefined {
  const devFolder = devFolderAbove(folder);
  const listed = devFolder === undefined ? undefined : readClusterFile(devFolder)?.nodes;
  // Witnesses serve no clients.
  const nodes = listed?.filter(({ role }) => role !== "witness") ?? [];
  return nodes.length === 0 ? undefined : nodes.map((node) => node.grpc);
}

export function resolveServers(
  given: readonly string[] | undefined,
  environment: NodeJS.ProcessEnv = process.env,
  folder = process.cwd(),
): readonly string[] {
  return given ?? fromEnvironment(environment) ?? ofDevCluster(folder) ?? DEFAULT_SERVERS;
}

/** Whether these are only the default ports of a dev cluster. */
export function areGuessed(servers: readonly string[]): boolean {
  return servers === DEFAULT_SERVERS;
}

/** Whether the command brings its own username or token. */
function isSomebodyElse(
  { username }: Partial<CommonFlags>,
  environment: NodeJS.ProcessEnv,
): boolean {
  const { PARLEY_TOKEN, PARLEY_OPERATOR_TOKEN } = environment;
  return Boolean(username ?? (PARLEY_TOKEN || PARLEY_OPERATOR_TOKEN));
}

/**
 * Falls back to the servers and CA of the last sign-in. That applies only if nothing names a
 * cluster and nobody is signed in at the default ports.
 */
export function whereSignedIn<Flags extends Partial<CommonFlags>>(
  flags: Flags,
  environment: NodeJS.ProcessEnv = process.env,
  folder = process.cwd(),
): Flags {
  if (flags.server !== undefined || isSomebodyElse(flags, environment)) return flags;
  if (!areGuessed(resolveServers(undefined, environment, folder))) return flags;
  const saved = savedSignIns();
  const { latest } = saved;
  if (latest === undefined || saved.find(DEFAULT_SERVERS) !== undefined) return flags;
  const ca = flags.ca ?? (environment.PARLEY_CA || latest.ca);
  return { ...flags, server: latest.servers, ...(ca !== undefined && { ca }) };
}

/** Warns when a change goes to the default ports although another cluster was used last. */
export function tellWhichCluster(flags: CommonFlags): void {
  if (flags.json || isSomebodyElse(flags, process.env)) return;
  if (!areGuessed(resolveServers(flags.server))) return;
  const saved = savedSignIns();
  const [here, latest] = [saved.find(DEFAULT_SERVERS), saved.latest];
  if (here === undefined || latest === undefined || here.token === latest.token) return;
  process.stderr.write(
    `Using the cluster at ${DEFAULT_SERVERS[0]}, where ${here.username} is signed in. For the one you used last, add --server ${latest.servers[0]}\n`,
  );
}

export function noServerAt(where: string): ParleyError {
  const message = `Can't reach a server at ${where}. Is the cluster running? Start one with \`parley dev\`, or use --server host:port,…`;
  return new ParleyError("NOT_READY", message);
}
