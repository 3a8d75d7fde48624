/** The full check of a chat file that is in use, at a pace that leaves the machine to the chat. */
import { setTimeout as sleep } from "node:timers/promises";
import { Thread } from "../thread.ts";
import type { CheckApi } from "./check-worker.ts";

const WORKER = new URL("./check-worker.ts", import.meta.url);
/** It rests for as long as it has worked, and so takes half a core at most. */
const REST_MS_MAX = 1_000;

/** Runs a read that keeps the WAL from restarting for long. */
export type LongRead = <Result>(read: (chatFile: string) => Promise<Result>) => Promise<Result>;

export class BackgroundCheck {
  private readonly thread: Thread<CheckApi>;
  private readonly longRead: LongRead;

  constructor(path: string, longRead: LongRead) {
    this.thread = new Thread(WORKER, path, path);
    this.longRead = longRead;
  }

  /** Rejects if the check itself fails, or is stopped. */
  async isWhole(isUrgent: () => boolean): Promise<boolean> {
    const advance = () => this.thread.call("advance");
    let next = await advance();
    while (typeof next === "string") {
      const beganMs = performance.now();
      next = await (next === "long" ? this.longRead(advance) : advance());
      if (!isUrgent()) await sleep(Math.min(performance.now() - beganMs, REST_MS_MAX));
    }
    // A finding stops the node, so the check that the next start relies on has to agree.
    return next || (await this.longRead(() => this.thread.call("isWhole")));
  }

  stop(): Promise<void> {
    return this.thread.leave();
  }
}
