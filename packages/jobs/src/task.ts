// One piece of a job's work, and what came of trying it. A job adds fields of its own to both.

/** It should hold ids, not content: what to send is read at the last moment. */
export interface Task {
  /** A positive id, such as a device's. The tasks of one lane are carried out in order. */
  readonly lane: number;
  /** The revision that caused it. No two tasks of a lane have the same. */
  readonly revision: number;
  /** Whom it goes to, such as a URL's origin. A slow destination delays no other. */
  readonly destination: string;
}

export interface Attempt {
  /** One of a few fixed words, under which the metrics count it. */
  readonly result: string;
  /** For the operator's log. */
  readonly problem?: string;
  /** Set if another attempt may help: the pause that the destination asked for, or 0. */
  readonly retryAfterMs?: number;
}

/** A task that succeeded, or was given up. */
export interface Ended<T extends Task, A extends Attempt> {
  readonly task: T;
  /** The last one. Undefined if that rejected. */
  readonly attempt: A | undefined;
}
