// `parley server` as a process: from its flags to a running server, and on to a signal or an error.
import { flushCompileCache } from "node:module";
import { setFlagsFromString } from "node:v8";
import { electionMsOf, RemovedDisk } from "@parley/cluster";
import { configOf, type ServerFlags, selfIn } from "@parley/config";
import { writePrivately } from "@parley/platform/files";
import { releaseSpareMemory } from "@parley/store";
import type { Pod } from "./operation/kubernetes/pod.ts";
import { createLogger } from "./operation/log/logger.ts";
import type { Upkeep } from "./operation/managed/upkeep.ts";
import { STOP_GRACE_MS, watchProcess } from "./operation/process/shutdown.ts";
import { filesMoved, rejoinCommand, serverArgs, withAdvice } from "./operation/process/way-back.ts";
import { Installation } from "./operation/rollout/installation.ts";
import { type PendingRestart, Rollout } from "./operation/rollout/rollout.ts";
import { UpgradeNotes } from "./operation/rollout/upgrade-notes.ts";
import { ParleyServer, type ServerOptions } from "./server.ts";
import { trimAllocator, tuneAllocator } from "./system/allocator.ts";

/** Runs until a signal or a fatal error ends the process. */
export async function runServer(flags: ServerFlags, overrides: Partial<ServerOptions> = {}) {
  prepareProcess();
  let config = configOf(flags);
  let self = selfIn(config, flags);
  if (process.env.PARLEY_SELF_UPGRADED) new UpgradeNotes(self.dbPath).noteSelfUpgrade();
  const logger = createLogger(config.logLevel, { node: self.id });
  for (const warning of config.warnings) logger.warn({ event: "configuration" }, warning);
  const pod = await podOf({ config, self, logger });
  const upkeep = overrides.isTrial ? undefined : await upkeepOf(flags, { config, self, logger });
  await upkeep?.renew(config.join);
  const installation = overrides.isTrial ? undefined : installationOf(flags);
  const sources = [upkeep?.settings, installation].filter((one) => one !== undefined);
  const watch = watchProcess(logger);
  const onFatal = (error: unknown) => watch.onFatal(withAdvice(error, flags, config, self));
  let server: ParleyServer | undefined;
  watch.stopOnSignals({
    async beforeStop() {
      await pod?.beforeStop(server?.replica);
      await server?.drain();
    },
    stop: async (graceMs) => await server?.stop(graceMs),
  });
  // Each round of this loop runs one server. New shared settings begin another round. A server that
  // has diverged keeps its ports open, to say why. Once `parley rejoin` has set its files aside,
  // the next round starts with an empty disk. A removed pod sets them aside itself.
  for (let { isFirstStart } = overrides; ; isFirstStart = false) {
    const diverged = Promise.withResolvers<"diverged">();
    const round = new AbortController();
    try {
      if (upkeep !== undefined) {
        config = configOf(flags);
        self = selfIn(config, flags);
      }
      const onDiverged = () => diverged.resolve("diverged");
      const rollout = new Rollout(sources, () => server?.replica, { config, self });
      const options = { config, self, logger, onFatal, onDiverged, upkeep, rollout };
      server = new ParleyServer({ ...options, ...overrides, isFirstStart });
      const end = await Promise.race([
        serve(server, { config, pod, upkeep, rollout }, round.signal),
        diverged.promise,
      ]);
      round.abort();
      if (end === "diverged") {
        logger.error({ event: "diverged" }, `waiting for \`${rejoinCommand(flags)}\``);
        await filesMoved(self.dbPath);
      }
      if (typeof end === "string") {
        await server.stop(0);
        if (end === "removed") pod?.clearPlace();
        continue;
      }
      logger.info({ event: "rollout" }, `restarting with ${end.purpose}`);
      await server.drain();
      await server.stop(STOP_GRACE_MS);
      // After a stop signal the process must end. A restarted program would not know of it.
      if (watch.isSignalled()) await new Promise<never>(() => {});
      logger.flush();
      end.apply();
    } catch (error) {
      if (upkeep?.settings.goBack(error)) {
        round.abort();
        await server?.stop(0);
        continue;
      }
      onFatal(error);
      // A signal has cut the start short, and ends the process.
      await new Promise<never>(() => {});
    }
  }
}

type Own = Pick<ServerOptions, "config" | "self" | "logger">;

async function podOf({ config, self, logger }: Own): Promise<Pod | undefined> {
  if (!config.statefulSet) return undefined;
  return new (await import("./operation/kubernetes/pod.ts")).Pod({
    name: config.statefulSet,
    self,
    logger,
  });
}

async function upkeepOf(flags: ServerFlags, own: Own): Promise<Upkeep | undefined> {
  if (!own.config.isManaged || flags.config === undefined) return undefined;
  return new (await import("./operation/managed/upkeep.ts")).Upkeep(
    flags.config,
    own.self,
    own.logger,
  );
}

/** Undefined in a clone and in a container, which are not upgraded while they run. */
function installationOf(flags: ServerFlags): Installation | undefined {
  const root = process.env.PARLEY_INSTALLATION;
  if (root === undefined) return undefined;
  // `init` and `join` in the foreground go on as a plain server.
  const [command, ...args] = process.argv.slice(2);
  return new Installation(root, command === "server" ? args : serverArgs(flags));
}

interface Companions {
  readonly config: ServerOptions["config"];
  readonly pod: Pod | undefined;
  readonly upkeep: Upkeep | undefined;
  readonly rollout: Rollout;
}

/** Resolves when it is this server's turn to restart, or if its pod must join again. */
async function serve(
  server: ParleyServer,
  { config, pod, upkeep, rollout }: Companions,
  signal: AbortSignal,
): Promise<"removed" | PendingRestart> {
  try {
    await server.start();
  } catch (error) {
    if (pod !== undefined && error instanceof RemovedDisk) return "removed";
    throw error;
  }
  tuneForServing();
  const { replica } = server;
  if (replica === undefined) return await new Promise<never>(() => {});
  const ends = [
    upkeep?.run(replica, electionMsOf(config.tuning), signal),
    rollout.untilTurn(replica, signal),
    pod?.untilRecalled(replica).then(() => "removed" as const),
  ];
  return await Promise.race(ends.filter((end) => end !== undefined));
}

function prepareProcess(): void {
  writePrivately();
  tuneAllocator();
  releaseSpareMemory({ afterPeriod: trimAllocator });
}

function tuneForServing(): void {
  // A process that gets killed would leave no cache for the next start.
  flushCompileCache();
  // V8 would take the newest entries and events for long-lived, and need full collections for
  // them, which makes a send 5 % dearer. Not set earlier, because cached code is valid only for the
  // flags it was made with.
  setFlagsFromString("--no-allocation-site-pretenuring");
  // The ring of recent events outlives the young heap. By default, V8 would collect the whole of a
  // heap this small each time that it has grown a little.
  setFlagsFromString("--heap-growing-percent=200");
}
