// Signals that end the process.
import { isatty } from "node:tty";

/**
 * Node undoes `nohup`'s ignoring of SIGHUP. So a process without a terminal ignores the signal
 * again. With a terminal, `end` replaces Node's immediate exit.
 */
export function onHangUp(end?: () => void): void {
  const hasTerminal = [0, 1, 2].some((stream) => isatty(stream));
  if (!hasTerminal) process.on("SIGHUP", () => {});
  else if (end !== undefined) process.on("SIGHUP", end);
}

/** One Ctrl-C can arrive twice: from the terminal, and passed on by npm. */
const SAME_SIGNAL_MS = 500;

/** Calls `stop` on the first signal and `force` on later ones. The result acts as a signal. */
export function onStopSignals(stop: (why: string) => void, force: () => void) {
  let firstAtMs: number | undefined;
  const onSignal = (why: string): void => {
    if (firstAtMs === undefined) {
      firstAtMs = performance.now();
      stop(why);
    } else if (performance.now() - firstAtMs > SAME_SIGNAL_MS) force();
  };
  process.on("SIGTERM", onSignal).on("SIGINT", onSignal);
  onHangUp(() => onSignal("SIGHUP"));
  return onSignal;
}
