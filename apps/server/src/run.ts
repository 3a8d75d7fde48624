// `parley server` as a process: from its flags to a running server, and on to a signal or an error.
import { flushCompileCache } from "node:module";
import { setFlagsFromString } from "node:v8";
import { writePrivately } from "@parley/platform/files";
import { configOf, type ServerFlags, selfIn } from "./config/flags.ts";
import { createLogger } from "./log/logger.ts";
import { watchProcess } from "./process/shutdown.ts";
import { filesMoved, rejoinCommand, withAdvice } from "./process/way-back.ts";
import { ParleyServer, type ServerOptions } from "./server.ts";

/** Runs until a signal or a fatal error ends the process. Only `parley dev` passes `more`. */
export async function runServer(flags: ServerFlags, more: Partial<ServerOptions> = {}) {
  writePrivately();
  const config = configOf(flags);
  const self = selfIn(config, flags);
  const logger = createLogger(config.logLevel, { node: self.id });
  for (const warning of config.warnings) logger.warn({ event: "configuration" }, warning);
  const watch = watchProcess(logger);
  const onFatal = (error: unknown) => watch.onFatal(withAdvice(error, flags, config, self));
  let server: ParleyServer | undefined;
  watch.stopOnSignals({ stop: async (graceMs) => await server?.stop(graceMs) });
  // A server that has diverged keeps its ports open, to say why. Once `parley rejoin` has set its
  // files aside, the next turn starts it over with an empty disk.
  for (let { isFirstStart } = more; ; isFirstStart = false) {
    const diverged = Promise.withResolvers<void>();
    try {
      const options = { config, self, logger, onFatal, onDiverged: diverged.resolve };
      server = new ParleyServer({ ...options, ...more, isFirstStart });
      await Promise.race([server.start().then(tuneForServing), diverged.promise]);
      await diverged.promise;
      logger.error({ event: "diverged" }, `waiting for \`${rejoinCommand(flags)}\``);
      await filesMoved(self.dbPath);
      await server.stop(0);
    } catch (error) {
      onFatal(error);
      // A signal has cut the start short, and ends the process.
      await new Promise<never>(() => {});
    }
  }
}

function tuneForServing(): void {
  // A process that gets killed would leave no cache for the next start.
  flushCompileCache();
  // V8 would take the newest entries and events for long-lived, and need full collections for
  // them, which makes a send 5 % dearer. Not set earlier, because cached code is valid only for the
  // flags it was made with.
  setFlagsFromString("--no-allocation-site-pretenuring");
}
