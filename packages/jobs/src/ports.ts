// What the runner needs of its node.
import type { Clock, Logger } from "@parley/cluster/ports";

export interface JobHost {
  /** Its wall time is the cluster's, not this machine's. */
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nodeId: number;
  /** A witness has no state to work from. It only passes on what it hears. */
  readonly isWitness: boolean;
  readonly appliedRevision: number;
  view(): Leadership;
  /** Resolves when all that was committed before has been applied here. Needs a majority. */
  catchUp(): Promise<void>;
}

export interface Leadership {
  /** 0 = none is known. */
  readonly leaderId: number;
  readonly term: number;
  readonly hasQuorum: boolean;
}

/** How far a job has got. */
export interface Cursor {
  /** All tasks up to this revision are settled. */
  readonly revision: number;
  /** The lanes that are further, each with the revision up to which its tasks are settled. */
  readonly lanes: readonly { readonly lane: number; readonly revision: number }[];
}

/** One cursor for each job, in the replicated state. */
export interface Cursors {
  /** False until the state's version knows cursors. */
  readonly isAvailable: boolean;
  /** A job that has never advanced is at revision 0. */
  read(job: string): Promise<Cursor>;
  /** Resolves when it is applied here. Nothing moves back, so a late or repeated call is safe. */
  advance(job: string, to: Cursor): Promise<void>;
}

/** The gossip about one scheduled job. */
export interface Board {
  /** All members, this node among them. */
  members(): readonly BoardMember[];
  announce(report: Report): void;
}

export interface BoardMember {
  readonly id: number;
  readonly healthy: boolean;
  /** The last that was heard. Undefined if the member does not run this job. */
  readonly report: Report | undefined;
}

/** What one node says about a scheduled job. */
export interface Report {
  readonly intervalMs: number;
  /** When the work was last done by any node; 0 = never. */
  readonly lastAtMs: number;
  /** It could take the next run. */
  readonly ready: boolean;
  readonly running: boolean;
  /** Its failed tries at the work that is now due. */
  readonly failures: number;
  /** What went wrong, and what to do; empty = nothing. */
  readonly problem: string;
}
