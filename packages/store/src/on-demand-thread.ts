/** A thread that runs only while it is needed. Each has a heap, with its own copy of the code. */
import type { Methods, Thread } from "./thread.ts";

export const IDLE_MS = 30_000;

export class OnDemandThread<Api extends Methods> {
  /** Undefined while it does not run. */
  running: Thread<Api> | undefined;
  /** Resolves when the thread that was last idle has ended. */
  ended: Promise<void> | undefined;
  private readonly start: () => Thread<Api>;
  private readonly holdsState: () => boolean;
  private timer: NodeJS.Timeout | undefined;

  /** While it `holdsState`, the thread stays although it is idle. */
  constructor(start: () => Thread<Api>, holdsState: () => boolean = () => false) {
    this.start = start;
    this.holdsState = holdsState;
  }

  /** Starts the thread if need be, and puts off its end. */
  use(): Thread<Api> {
    this.running ??= this.start();
    this.timer ??= setTimeout(() => this.endIfIdle(), IDLE_MS).unref();
    this.timer.refresh();
    return this.running;
  }

  /** See {@link Thread.close} and {@link Thread.leave}. */
  async end(how: "close" | "leave"): Promise<void> {
    clearTimeout(this.timer);
    await Promise.all([this.ended, this.running?.[how]()]);
  }

  private endIfIdle(): void {
    if (this.running?.callsPending || this.holdsState()) {
      this.timer?.refresh();
      return;
    }
    // Nothing depends on this thread any more.
    this.ended = this.running?.close().catch(() => {});
    this.running = undefined;
    this.timer = undefined;
  }
}
