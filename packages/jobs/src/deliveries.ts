// The usual leader's job: it follows the chat's revisions, finds tasks in them, and carries out
// each at least once. Tasks stand in lanes, such as one for each device. A lane goes on only when
// the end of its last task is in the log, so a change of leader repeats at most one task in each.
import { Destinations } from "./destinations.ts";
import type { LeaderJob, Steps, Turn } from "./job.ts";
import type { Cursors } from "./ports.ts";
import { type Progress, Recorder, replicatedCursor } from "./progress.ts";
import { reasonOf } from "./reason.ts";
import type { Attempt, Task } from "./task.ts";

/** How far back a new leader looks at most. Older tasks are given up. */
const BACKLOG_REVISIONS_MAX = 50_000;
const PAGES_PER_STEP = 12;
const RETRY_AFTER_MS_MAX = 15 * 60_000;
/** The pauses between a task's attempts, unless its job has its own. */
export const RETRY_PAUSES_MS: readonly number[] = [1_000, 4_000, 15_000, 60_000, 120_000];

export interface DeliveryRules<T extends Task, A extends Attempt> {
  /** The tasks after one revision, up to another or to the end of a page of bounded size. */
  find(afterRevision: number, upToRevision: number): Promise<Page<T>>;
  /**
   * Tries once, within a bounded time. It should first read whether the task is still due, and
   * resolve with undefined if not. If it rejects, the task is tried again.
   */
  attempt(task: T): Promise<A | undefined>;
  /** How many tasks may wait in one lane. Beyond that, the oldest are dropped. */
  readonly waitingMax: number;
  /** For how many steps a revision rests before it is searched. By default, for none. */
  readonly delaySteps?: number;
  /** A task is given up after as many retries as there are pauses. */
  retryPausesMs?(attempt: A): readonly number[];
}

export interface Page<T extends Task> {
  /** Oldest first. */
  readonly tasks: readonly T[];
  /** The page is complete up to here. */
  readonly upToRevision: number;
}

/** A job that delivers by these rules, from its cursor in the replicated state. */
export function deliveryJob<T extends Task, A extends Attempt>(
  job: Omit<LeaderJob, "kind" | "begin"> & DeliveryRules<T, A>,
  cursors: Cursors,
): LeaderJob {
  return {
    ...job,
    kind: "leader",
    hasWork: (host) => cursors.isAvailable && job.hasWork(host),
    begin: async (turn) => new Deliveries(turn, job, await replicatedCursor(job.name, cursors)),
  };
}

interface Lane<T> {
  current: T;
  readonly waiting: T[];
}

/** One turn's deliveries. */
export class Deliveries<T extends Task, A extends Attempt> implements Steps {
  readonly #turn: Turn;
  readonly #rules: DeliveryRules<T, A>;
  readonly #progress: Progress<T, A>;
  readonly #recorder: Recorder<T, A>;
  readonly #destinations: Destinations;
  /** Only those that have a task. */
  readonly #lanes = new Map<number, Lane<T>>();
  /** The applied revision at each of the last steps. */
  readonly #resting: number[] = [];
  /** Every task up to this revision has been put into its lane. */
  #searchedRevision: number;

  constructor(turn: Turn, rules: DeliveryRules<T, A>, progress: Progress<T, A>) {
    this.#turn = turn;
    this.#rules = rules;
    this.#progress = progress;
    this.#recorder = new Recorder(progress, () => this.#settledRevision());
    this.#destinations = new Destinations(turn);
    const oldest = turn.host.appliedRevision - BACKLOG_REVISIONS_MAX;
    this.#searchedRevision = Math.max(progress.revision, oldest);
  }

  async step(): Promise<void> {
    const { delaySteps = 0 } = this.#rules;
    this.#recorder.flush();
    this.#destinations.forgetIdle();
    if (this.#resting.push(this.#turn.host.appliedRevision) <= delaySteps) return;
    const end = this.#resting.shift() ?? 0;
    for (let pages = 0; pages < PAGES_PER_STEP && this.#searchedRevision < end; pages += 1) {
      const page = await this.#rules.find(this.#searchedRevision, end);
      for (const task of page.tasks) if (!this.#progress.isSettled(task)) this.add(task);
      this.#searchedRevision = page.upToRevision;
    }
  }

  isBusy(lane: number): boolean {
    return this.#lanes.has(lane);
  }

  /** Puts a task at the end of its lane. A job may add one that no revision holds. */
  add(task: T): void {
    const lane = this.#lanes.get(task.lane);
    if (lane !== undefined && lane.waiting.length >= this.#rules.waitingMax) {
      lane.waiting.shift();
      this.#turn.count("dropped");
    } else this.#turn.waiting += 1;
    if (lane === undefined) void this.#drain({ current: task, waiting: [] });
    else lane.waiting.push(task);
  }

  /** If the turn ends, the lane stays as it is, so that the cursor can't pass its tasks. */
  async #drain(lane: Lane<T>): Promise<void> {
    this.#lanes.set(lane.current.lane, lane);
    for (;;) {
      const end = await this.#deliver(lane.current);
      if (end === "left to the next turn") return;
      if (end !== "no longer due") await this.#recorder.record({ task: lane.current, ...end });
      this.#turn.waiting -= 1;
      const next = lane.waiting.shift();
      if (next === undefined) break;
      lane.current = next;
    }
    this.#lanes.delete(lane.current.lane);
  }

  /** Tries until the task needs no retry, or has none left. */
  async #deliver(task: T) {
    const turn = this.#turn;
    for (let retries = 0; ; retries += 1) {
      const tried = await this.#destinations.inSlot(task.destination, () => this.#try(task));
      if (typeof tried === "string") return tried;
      const { attempt, problem, retryAfterMs } = tried;
      if (problem !== undefined) this.#destinations.warn(task.destination, problem);
      const pausesMs = (attempt && this.#rules.retryPausesMs?.(attempt)) ?? RETRY_PAUSES_MS;
      const pauseMs = pausesMs[retries];
      if (retryAfterMs === undefined || pauseMs === undefined) return { attempt };
      await turn.sleep(Math.max(pauseMs, Math.min(retryAfterMs, RETRY_AFTER_MS_MAX)));
    }
  }

  async #try(task: T) {
    const turn = this.#turn;
    if (turn.isOver) return "left to the next turn";
    try {
      const attempt = await this.#rules.attempt(task);
      if (attempt === undefined) return "no longer due";
      turn.count(attempt.result);
      return { attempt, problem: attempt.problem, retryAfterMs: attempt.retryAfterMs };
    } catch (cause) {
      const problem = `${turn.job.plural} are delayed: ${reasonOf(cause)}`;
      return { attempt: undefined, problem, retryAfterMs: 0 };
    }
  }

  /** The revision just before the oldest task that is still in a lane. */
  #settledRevision(): number {
    let settled = this.#searchedRevision;
    for (const { current } of this.#lanes.values()) {
      settled = Math.min(settled, current.revision - 1);
    }
    return settled;
  }
}
