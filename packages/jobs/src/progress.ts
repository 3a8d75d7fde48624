// Puts into the log how far deliveries have got, so that the next leader goes on from there.
import type { Cursors } from "./ports.ts";
import type { Attempt, Ended, Task } from "./task.ts";

/** What one command may hold. */
const ENDED_MAX = 1_000;
/**
 * Where no task ends, the cursor moves only after so many revisions. Each move is itself a
 * revision, so an idle cluster would otherwise write for ever.
 */
const IDLE_REVISIONS = 1_000;

/** Where a job keeps its progress: in `replicatedCursor`, or in tables of its own. */
export interface Progress<T extends Task, A extends Attempt> {
  /** When the turn began, all tasks up to this revision were settled. */
  readonly revision: number;
  /** Whether an earlier turn has settled this later task too. */
  isSettled(task: T): boolean;
  /** Resolves when it is applied here. Repeating it must do no harm. */
  store(ended: readonly Ended<T, A>[], settledRevision: number): Promise<void>;
}

/** The job's cursor in the replicated state. */
export async function replicatedCursor(
  job: string,
  cursors: Cursors,
): Promise<Progress<Task, Attempt>> {
  const cursor = await cursors.read(job);
  const byLane = new Map(cursor.lanes.map(({ lane, revision }) => [lane, revision]));
  return {
    revision: cursor.revision,
    isSettled: ({ lane, revision }) => revision <= (byLane.get(lane) ?? 0),
    store(ended, revision) {
      const lanes = ended.map(({ task }) => ({ lane: task.lane, revision: task.revision }));
      return cursors.advance(job, { revision, lanes });
    },
  };
}

/** Has one command in flight at a time. What ends meanwhile goes into the next one. */
export class Recorder<T extends Task, A extends Attempt> {
  readonly #progress: Progress<T, A>;
  readonly #settledRevision: () => number;
  /** Each with what lets its lane go on. So there is at most one for each lane. */
  readonly #unstored = new Map<Ended<T, A>, () => void>();
  #storedRevision: number;
  #isStoring = false;

  constructor(progress: Progress<T, A>, settledRevision: () => number) {
    this.#progress = progress;
    this.#settledRevision = settledRevision;
    this.#storedRevision = progress.revision;
  }

  /** Resolves when it is stored. If that fails, it waits for the next `flush`. */
  record(ended: Ended<T, A>): Promise<void> {
    return new Promise((resolve) => {
      this.#unstored.set(ended, resolve);
      this.flush();
    });
  }

  flush(): void {
    if (this.#isStoring) return;
    const revision = this.#settledRevision();
    if (this.#unstored.size === 0 && revision < this.#storedRevision + IDLE_REVISIONS) return;
    void this.#store([...this.#unstored.keys()].slice(0, ENDED_MAX), revision);
  }

  async #store(batch: readonly Ended<T, A>[], revision: number): Promise<void> {
    this.#isStoring = true;
    try {
      await this.#progress.store(batch, revision);
    } catch {
      // The majority is away, which the node reports itself.
      return;
    } finally {
      this.#isStoring = false;
    }
    this.#storedRevision = revision;
    for (const ended of batch) {
      this.#unstored.get(ended)?.();
      this.#unstored.delete(ended);
    }
    this.flush();
  }
}
