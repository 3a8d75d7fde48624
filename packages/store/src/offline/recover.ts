/**
 * Makes a new cluster from one disk of a cluster that has lost its majority for good. The disk is
 * only read. The new one has everything in its log, acknowledged or not.
 */
import { ChatMachine } from "@parley/chat/machine";
import type { Membership, NodeIdentity } from "@parley/cluster/ports";
import { Command } from "@parley/protocol";
import type { Entry, HardState } from "@parley/raft";
import { decodeConfState } from "../conf-state-codec.ts";
import type { SurvivingLog } from "../log/survey.ts";
import { mustBeEmpty } from "../place.ts";
import { createChatFile, createLog } from "./restore.ts";
import { applyAll, type SurvivingChat, withStoppedDisk } from "./stopped-disk.ts";

/** What a disk tells of the cluster that it belonged to. */
export interface DiskSurvey {
  /** Undefined on a disk that never belonged to one, or whose raft file is lost. */
  readonly identity: NodeIdentity | undefined;
  readonly hardState: HardState;
  /** The newest entry that it has, in its log or applied. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly appliedIndex: number;
  /** As of the applied index. */
  readonly membership: Membership | undefined;
  /** The Unix time of the newest command, by the servers' clocks. */
  readonly newestMs: number;
  /** What acknowledged data the disk has lost, if any. */
  readonly loss: string | undefined;
}

/** Throws a StorageError while the server runs, or if nothing can be made of the disk. */
export function surveyDisk(dbPath: string): DiskSurvey {
  return withDisk(dbPath, ({ log, machine, newest, unapplied }) => {
    const confState = machine.confState();
    let newestMs = machine.time.dateMs;
    for (const entry of unapplied) newestMs = stampOf(entry) || newestMs;
    return {
      identity: log.state.identity,
      hardState: log.state.hardState,
      lastIndex: newest.index,
      lastTerm: newest.term,
      appliedIndex: machine.appliedIndex,
      membership: confState && decodeConfState(confState),
      newestMs,
      loss: log.loss,
    };
  });
}

/** Makes the disk of `identity`, the new cluster's only member. A failure leaves nothing behind. */
export function recoverNode(source: string, target: string, identity: NodeIdentity): void {
  mustBeEmpty(target);
  withDisk(source, ({ log, db, newest, unapplied }) => {
    const copyTo = (path: string) => db.prepare("VACUUM INTO ?").run(path);
    createChatFile(target, copyTo, (copy) => {
      const machine = ChatMachine.open(copy);
      applyAll(machine, unapplied);
      return machine;
    });
    createLog(target, newest, Math.max(log.state.hardState.term, newest.term), identity);
  });
}

function withDisk<Result>(
  dbPath: string,
  work: (disk: SurvivingChat & { log: SurvivingLog }) => Result,
) {
  return withStoppedDisk(dbPath, ({ log, withChat }) => withChat((chat) => work({ ...chat, log })));
}

function stampOf({ type, data }: Entry): number {
  if (type !== "EntryNormal" || data.length === 0) return 0;
  try {
    return Command.decode(data).stampMs;
  } catch {
    // Apply refuses what is no command.
    return 0;
  }
}
