// The end of a seed: the faults are over, and within a minute everything must be well again. First,
// in some seeds, only a majority is healed, which must serve everybody alone (P6); then all are,
// and in the end they are equal.
import type { ChatMachine } from "@parley/chat/machine";
import type { Membership } from "@parley/cluster";
import { MemberRole } from "@parley/protocol";
import type { ClientHost } from "./client-host.ts";
import type { Coverage } from "./coverage.ts";
import type { Nemesis } from "./faults/nemesis.ts";
import { finalContent } from "./final-content.ts";
import type { History } from "./history.ts";
import type { FinalNode, Report } from "./observer.ts";
import type { Server } from "./server.ts";
import type { Operator } from "./workload/operator.ts";
import type { People } from "./workload/people.ts";
import type { Scheduler } from "./world/scheduler.ts";

export interface EndingParts {
  readonly scheduler: Scheduler;
  readonly coverage: Coverage;
  readonly servers: readonly Server[];
  readonly clients: readonly ClientHost[];
  readonly history: History;
  readonly people: People;
  readonly operator: Operator;
  readonly nemesis: Nemesis;
  readonly report: Report;
  /** How long entries stay in the logs. */
  readonly logAgeMs: number;
  /** Whether something was reported: there is no more to see then. */
  isOver(): boolean;
  /** Lives on until then, until `stop` says so, or until it is over. */
  runUntil(untilUs: number, stop?: () => boolean): Promise<void>;
  /** The newest membership that anybody has applied. */
  membership(): Membership | undefined;
}

const SQLITE_CORRUPT = 11;
/** How often it is looked whether all is well. */
const LOOK_US = 50_000;
/** How long after the last fault everything must be equal everywhere again. */
const CONVERGENCE_US_MAX = 60_000_000;
/** By then every wish of an operator has been answered or given up. */
const WISHES_US_MAX = 15_000_000;
/**
 * In quiet times leaders do by themselves what they have put off: leadership goes to whoever is
 * preferred, logs are forgotten.
 */
const QUIET_US = 5_000_000;
/**
 * How long it may take until everybody is shown to be there again: who was away is told late, and
 * all the changes of a moment at once.
 */
const PRESENCE_US_MAX = 20_000_000;
/** Worlds whose logs grow older than this don't live long enough to see it. */
const LOG_AGE_MS_MAX = 10_000;
/** What subscribers get to hear the last of it. */
const SETTLING_US = 3_000_000;

export class Ending {
  readonly #parts: EndingParts;

  constructor(parts: EndingParts) {
    this.#parts = parts;
  }

  /**
   * P6: a majority that is well serves everybody, and finishes what was begun with the membership,
   * whatever the others are in.
   */
  async convergeWithQuorum(): Promise<void> {
    const { scheduler, coverage, people, operator, nemesis, runUntil } = this.#parts;
    // What an operator still waits for may be to take a vote away from a majority of the newest
    // membership.
    if (!operator.isDone) {
      await runUntil(scheduler.nowUs + WISHES_US_MAX, () => operator.isDone);
    }
    const healed = nemesis.healQuorum();
    if (healed === undefined) return;
    const { frozen } = healed;
    const quorum = () =>
      this.#runnable().filter(
        (server) => healed.quorum.includes(server) && !this.#waitsForOthers(server, healed.quorum),
      );
    people.everybodySpeaks();
    coverage.add("quorums-healed");
    if (this.#isChanging()) coverage.add("quorums-healed-while-changing");
    await this.#converge(quorum, `a majority was healed (${frozen})`);
    await runUntil(scheduler.nowUs + QUIET_US);
    people.everybodySpeaks();
    await this.#converge(quorum, `a majority had gone on for a while (${frozen})`);
  }

  /**
   * Everything is equal everywhere and told to everybody; again, where a change of the membership
   * was still on its way.
   */
  async settle(): Promise<void> {
    const { scheduler, runUntil, isOver } = this.#parts;
    let membership: Membership | undefined;
    do {
      await this.#converge(() => this.#runnable(), "the last fault");
      membership = this.#parts.membership();
      await runUntil(scheduler.nowUs + SETTLING_US);
    } while (this.#parts.membership() !== membership && !isOver());
  }

  /** In the end all are online, wherever they are, and whoever watches them is told so. */
  async seeEachOther(): Promise<void> {
    const { scheduler, clients, runUntil, report } = this.#parts;
    for (const { screen } of clients) screen?.look();
    const blind = () => clients.find(({ missed }) => missed.length > 0);
    await runUntil(scheduler.nowUs + PRESENCE_US_MAX, () => blind() === undefined);
    const client = blind();
    if (client === undefined) return;
    const detail = `${client.name} is not told that account ${client.missed.join(", ")} is online`;
    report({ property: "presence", detail });
  }

  /**
   * Where nobody writes any more, what was written still leaves the logs, and with it what people
   * have deleted.
   */
  async forget(): Promise<void> {
    const { scheduler, coverage, logAgeMs, runUntil, report } = this.#parts;
    if (logAgeMs > LOG_AGE_MS_MAX) return;
    const servers = this.#runnable();
    const last = Math.max(...servers.map(({ logDisk }) => logDisk.durable.synced.length));
    const late = () => servers.find(({ logDisk }) => logDisk.durable.compacted.index < last);
    await runUntil(scheduler.nowUs + 3_000 * logAgeMs, () => late() === undefined);
    coverage.add("logs-forgotten-by-age");
    const detail = `${late()?.name} still has entries that are three times as old as they may be`;
    if (late() !== undefined) report({ property: "old entries", detail });
  }

  /** What each node has of the chat; undefined where one has nothing, which is reported. */
  content(): readonly FinalNode[] | undefined {
    const { report } = this.#parts;
    const nodes: FinalNode[] = [];
    for (const { name, raftId, isWitness, bucket, chatDisk } of this.#runnable()) {
      if (isWitness) continue;
      const { opened } = chatDisk;
      const state = opened?.machine.stateHash(0);
      if (opened === undefined || state === undefined) {
        report({ property: "liveness", detail: `${name} has no state at the end` });
        return undefined;
      }
      const { appliedIndex, hash } = state;
      const recomputed = recomputedHash(opened.machine);
      if (recomputed !== hash) {
        report({
          property: "State Machine Safety",
          detail: `${name}: the tables give hash ${recomputed}, the running one is ${hash}`,
        });
      }
      try {
        const content = finalContent(opened.db, opened.reader, bucket?.objects);
        nodes.push({ nodeId: raftId, appliedIndex, hash, ...content });
      } catch (cause) {
        // The hash covers no index, so damage to one shows only here.
        if (((cause as { errcode?: number }).errcode ?? 0) % 256 !== SQLITE_CORRUPT) throw cause;
        report({ property: "State Machine Safety", detail: `${name} has a damaged chat file` });
        return undefined;
      }
    }
    return nodes;
  }

  /** Who must be up and equal: the members, and who is about to be one again. */
  #runnable(): readonly Server[] {
    const members = this.#parts.membership()?.servers ?? [];
    return this.#parts.servers.filter(
      (server) => server.state !== "lost" && members.some(({ nodeId }) => nodeId === server.id),
    );
  }

  /**
   * A witness that joins may have to wait for a data voter that is away: it must begin where that
   * one's log ends, and the leader's may begin later (docs/witnesses.md, "What it does not cover").
   */
  #waitsForOthers(witness: Server, quorum: readonly Server[]): boolean {
    const learners = this.#parts.membership()?.learners ?? [];
    if (!witness.isWitness || !learners.includes(witness.raftId)) return false;
    const leader = quorum
      .map(({ node }) => node?.replica?.status())
      .find((status) => status !== undefined && status.leaderId === status.nodeId);
    const log = leader?.members.find(({ id }) => id === leader.nodeId)?.storage;
    return (
      log !== undefined &&
      log.dataFloor < log.compactedIndex &&
      witness.logDisk.durable.synced.length < log.compactedIndex
    );
  }

  /** Somebody is to be promoted or taken back, or the configuration is joint. */
  #isChanging(): boolean {
    const membership = this.#parts.membership();
    if (membership === undefined) return false;
    const { servers, learners, votersOutgoing } = membership;
    const isWaiting = servers.some(
      ({ raftId, nodeId, role }) =>
        (role !== MemberRole.MEMBER_ROLE_LEARNER && learners.includes(raftId)) ||
        this.#parts.servers.find(({ id }) => id === nodeId)?.raftId !== raftId,
    );
    return isWaiting || votersOutgoing.length > 0;
  }

  /**
   * `servers`: who must be up and equal, as of now: a change of the membership may still be under
   * way.
   */
  async #converge(servers: () => readonly Server[], since: string): Promise<void> {
    const { scheduler, runUntil, isOver, report } = this.#parts;
    const deadlineUs = scheduler.nowUs + CONVERGENCE_US_MAX;
    while (!isOver()) {
      await runUntil(scheduler.nowUs + LOOK_US);
      const missing = this.#unconverged(servers());
      if (missing === undefined) return;
      if (scheduler.nowUs >= deadlineUs) {
        const detail = `${CONVERGENCE_US_MAX / 1e6} s after ${since} ${missing}`;
        report({ property: "liveness", detail });
      }
    }
  }

  /** What is not as it must become in quiet times; undefined = all is well. */
  #unconverged(servers: readonly Server[]): string | undefined {
    const { clients, history } = this.#parts;
    const applied = new Set<number>();
    for (const server of servers) {
      if (server.state !== "up") return `${server.name} is ${server.state}`;
      applied.add(server.node?.replica?.appliedRevision ?? 0);
    }
    const membership = this.#parts.membership();
    if (membership !== undefined && membership.votersOutgoing.length > 0) {
      return "the configuration is still joint";
    }
    const waiting = membership?.servers.find(
      ({ raftId, nodeId, role }) =>
        membership.learners.includes(raftId) &&
        role !== MemberRole.MEMBER_ROLE_LEARNER &&
        servers.some(({ id }) => id === nodeId),
    );
    if (waiting !== undefined) return `server ${waiting.nodeId} has not been promoted`;
    if (applied.size !== 1) return `the nodes have applied ${[...applied].join(", ")}`;
    for (const client of clients) {
      if (!client.isSignedIn) return `${client.name} is not signed in`;
      if (client.pendingSends.size > 0) {
        return `${client.name} has ${client.pendingSends.size} sends without an answer`;
      }
    }
    if (history.open.size > 0) {
      const [first] = history.open;
      return `${history.open.size} operations are open, the first is #${first?.id} of ${first?.client}`;
    }
    return undefined;
  }
}

/**
 * Or why there is none: a file that came damaged with a snapshot may be one that nobody can read.
 */
function recomputedHash(machine: ChatMachine): string {
  try {
    return machine.recomputeHash();
  } catch (error) {
    return String(error);
  }
}
