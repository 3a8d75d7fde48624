// Runs the backup job on one server, and gives the metrics its numbers.
import { JobRunner } from "@parley/jobs/runner";
import type { ChatJobHost } from "@parley/node/job-host";
import type { ServerNode } from "../config/load.ts";
import type { BackupConfig } from "../config/schema.ts";
import { BackupJob } from "./job.ts";

export class BackupSchedule {
  readonly intervalMs: number;
  readonly #runner: JobRunner;

  /** Starts at once. */
  constructor(config: BackupConfig, host: ChatJobHost, _logger: unknown, self: ServerNode) {
    const job = new BackupJob(config, self.dbPath, host);
    this.intervalMs = job.intervalMs;
    this.#runner = new JobRunner([job], host);
  }

  get ageMs(): number {
    return this.#runner.status()[0]?.schedule?.ageMs ?? 0;
  }

  get isFailing(): boolean | undefined {
    return this.#runner.status()[0]?.schedule?.isFailing;
  }

  get failuresTotal(): number {
    return this.#runner.status()[0]?.failures ?? 0;
  }

  /** Gives a running backup `graceMs` to remove its draft. */
  stop(graceMs: number): Promise<void> {
    return this.#runner.stop(graceMs);
  }
}
