// A node whose role, log and time a test sets by hand.
import type { Logger } from "@parley/cluster/ports";
import { VirtualClock } from "@parley/sim";
import type { Cursor, Cursors, JobHost } from "../src/ports.ts";

export class LoneHost implements JobHost {
  readonly clock = new VirtualClock();
  nodeId = 1;
  isWitness = false;
  leaderId = 1;
  term = 1;
  hasQuorum = true;
  /** False: the majority is away, and this node has not yet noticed. */
  canWrite = true;
  appliedRevision = 0;
  readonly advances: Cursor[] = [];
  readonly log: string[] = [];
  readonly logger: Logger = {
    debug: this.#logging("debug"),
    info: this.#logging("info"),
    warn: this.#logging("warn"),
    error: this.#logging("error"),
  };

  readonly cursors: Cursors = {
    isAvailable: true,
    read: async () => ({
      revision: Math.max(0, ...this.advances.map(({ revision }) => revision)),
      lanes: this.advances.flatMap(({ lanes }) => lanes),
    }),
    advance: async (_job, to) => {
      await this.catchUp();
      this.advances.push(to);
      this.appliedRevision += 1;
    },
  };

  view() {
    return this;
  }

  async catchUp(): Promise<void> {
    if (!this.canWrite) throw new Error("no quorum");
  }

  #logging(level: string) {
    return (fields: { event?: string }, message: string) => {
      this.log.push(`${level} ${fields.event}: ${message}`);
    };
  }
}
