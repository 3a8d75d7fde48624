// `parley server` as a process: from its flags to a running server, and on to a signal or an error.
import { flushCompileCache } from "node:module";
import { setFlagsFromString } from "node:v8";
import { RemovedDisk } from "@parley/cluster";
import { configOf, type ServerFlags, selfIn } from "@parley/config";
import { writePrivately } from "@parley/platform/files";
import type { Pod } from "./kubernetes/pod.ts";
import { createLogger } from "./log/logger.ts";
import type { Upkeep } from "./managed/upkeep.ts";
import { STOP_GRACE_MS, watchProcess } from "./process/shutdown.ts";
import { filesMoved, rejoinCommand, withAdvice } from "./process/way-back.ts";
import { ParleyServer, type ServerOptions } from "./server.ts";

/** Runs until a signal or a fatal error ends the process. Only `parley dev` passes `more`. */
export async function runServer(flags: ServerFlags, more: Partial<ServerOptions> = {}) {
  writePrivately();
  let config = configOf(flags);
  let self = selfIn(config, flags);
  const logger = createLogger(config.logLevel, { node: self.id });
  for (const warning of config.warnings) logger.warn({ event: "configuration" }, warning);
  const { statefulSet: name } = config;
  const pod = name
    ? new (await import("./kubernetes/pod.ts")).Pod({ name, self, logger })
    : undefined;
  const upkeep =
    config.isManaged && flags.config !== undefined
      ? new (await import("./managed/upkeep.ts")).Upkeep(flags.config, self, logger)
      : undefined;
  await upkeep?.renew(config.join);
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
  // A server that has diverged keeps its ports open, to say why. Once `parley rejoin` has set its
  // files aside, the next turn starts it over with an empty disk. A removed pod does that itself.
  // New shared settings take another turn too.
  for (let { isFirstStart } = more; ; isFirstStart = false) {
    const diverged = Promise.withResolvers<"diverged">();
    const turn = new AbortController();
    try {
      if (upkeep !== undefined) {
        config = configOf(flags);
        self = selfIn(config, flags);
      }
      const onDiverged = () => diverged.resolve("diverged");
      const options = { config, self, logger, onFatal, onDiverged, upkeep };
      server = new ParleyServer({ ...options, ...more, isFirstStart });
      const end = await Promise.race([
        serve(server, { pod, upkeep }, turn.signal),
        diverged.promise,
      ]);
      turn.abort();
      if (end === "diverged") {
        logger.error({ event: "diverged" }, `waiting for \`${rejoinCommand(flags)}\``);
        await filesMoved(self.dbPath);
      }
      if (end === "new settings") await server.drain();
      await server.stop(end === "new settings" ? STOP_GRACE_MS : 0);
      if (end === "removed") pod?.clearPlace();
    } catch (error) {
      if (upkeep?.goBack(error)) {
        await server?.stop(0);
        continue;
      }
      onFatal(error);
      // A signal has cut the start short, and ends the process.
      await new Promise<never>(() => {});
    }
  }
}

/** Resolves only in a pod that is to join again, and in a managed server. */
async function serve(
  server: ParleyServer,
  { pod, upkeep }: { readonly pod: Pod | undefined; readonly upkeep: Upkeep | undefined },
  signal: AbortSignal,
): Promise<"removed" | "new settings"> {
  try {
    await server.start();
  } catch (error) {
    if (pod !== undefined && error instanceof RemovedDisk) return "removed";
    throw error;
  }
  tuneForServing();
  const { replica } = server;
  if (upkeep && replica)
    return await upkeep.untilRestart(replica, signal).then(() => "new settings" as const);
  await (pod && replica ? pod.untilRecalled(replica) : new Promise<never>(() => {}));
  return "removed";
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
