// Runs one node's background jobs. Each job has a duty, which decides at every tick whether the
// work is this node's: `leader-duty.ts` for the leader's jobs, and `rota.ts` for scheduled ones.
import type { Timer } from "@parley/cluster/ports";
import type { Job, JobStatus } from "./job.ts";
import { LeaderDuty } from "./leader-duty.ts";
import type { JobHost } from "./ports.ts";
import { Rota } from "./rota.ts";

interface Duty {
  readonly tickMs: number;
  /** Starts what is due, without waiting for it. */
  tick(): void;
  /** Resolves when the job has tidied up. */
  stop(): Promise<void>;
  status(): JobStatus;
}

export class JobRunner {
  readonly #host: JobHost;
  readonly #duties: readonly Duty[];
  readonly #timers = new Map<Duty, Timer>();

  /** Starts at once. Without jobs, it has no timer. */
  constructor(jobs: readonly Job[], host: JobHost) {
    if (new Set(jobs.map(({ name }) => name)).size < jobs.length) {
      throw new Error("two jobs have one name, and would share a cursor");
    }
    this.#host = host;
    this.#duties = jobs.map((job) =>
      job.kind === "leader" ? new LeaderDuty(job, host) : new Rota(job, host),
    );
    for (const duty of this.#duties) this.#tick(duty);
  }

  status(): JobStatus[] {
    return this.#duties.map((duty) => duty.status());
  }

  /** Nothing new begins after the call. Jobs that are at work get `graceMs` to tidy up. */
  stop(graceMs: number): Promise<void> {
    for (const timer of this.#timers.values()) timer.cancel();
    return new Promise((resolve) => {
      const grace = this.#host.clock.after(graceMs, resolve);
      void Promise.all(this.#duties.map((duty) => duty.stop())).then(() => {
        grace.cancel();
        resolve();
      });
    });
  }

  #tick(duty: Duty): void {
    const next = this.#host.clock.after(duty.tickMs, () => this.#tick(duty));
    this.#timers.set(duty, next);
    duty.tick();
  }
}
