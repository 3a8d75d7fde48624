// A log with a gap in its middle needs no leader to be repaired: any peer that has the missing
// entries can supply them. So servers with damage in different places repair each other.
// A peer that has compacted those entries takes what lies behind the gap instead, and can lead.
import type { LogReach, RaftMessage } from "@parley/protocol";
import { type Entry, entrySize, makeMessage, type RawNode } from "@parley/raft";
import { encodeMessage, messageFromWire } from "../peers/raft-messages.ts";
import type { LogPosition, LogState } from "../ports.ts";
import { continuation } from "../positions.ts";
import type { LogCache } from "../replication/log-cache.ts";
import { endOf } from "./mend.ts";

const ANSWER_BYTES_MAX = 256 * 1024;

/** The first salvaged entry behind the gap after `end`; zeros if there is none. */
export function wantedOf(salvage: LogState["salvage"] = [], end: LogPosition): LogPosition {
  const firsts = salvage.flatMap(([first]) => (first && first.index > end.index ? first : []));
  const { index = 0, term = 0 } = firsts.sort((a, b) => a.index - b.index)[0] ?? {};
  return { index, term };
}

/**
 * An encoded RaftMessage with entries of the asker's gap, if this log has them. They are the right
 * ones if this log has the asker's last entry, and reaches into the term of the wanted one.
 */
export function gapFor(log: LogCache, asker: LogReach): Uint8Array | undefined {
  const { lastIndex: index, lastTerm: logTerm, doubt } = asker;
  const last = Math.min(doubt?.wantedIndex ?? 0, log.lastIndex());
  const term = doubt?.wantedTerm ?? 0;
  if (last <= index || log.term(last) !== term || log.term(index) !== logTerm) return undefined;
  const entries = log.entries(index + 1, last + 1, ANSWER_BYTES_MAX);
  return typeof entries === "string" ? undefined : answer(asker, term, entries);
}

/**
 * An encoded RaftMessage with the salvage that continues a peer's log. It ends before a change of
 * membership, which is safe to add only together with the commit index that its leader sent.
 */
export function salvageFor(
  salvage: LogState["salvage"] = [],
  peer: LogReach,
): Uint8Array | undefined {
  const entries: Entry[] = [];
  let bytes = 0;
  for (const entry of continuation(salvage, endOf(peer))) {
    if (entry.type !== "EntryNormal" || bytes >= ANSWER_BYTES_MAX) break;
    entries.push(entry);
    bytes += entrySize(entry);
  }
  const last = entries.at(-1);
  return last && answer(peer, last.term, entries);
}

function answer(peer: LogReach, term: number, entries: readonly Entry[]): Uint8Array {
  const { lastIndex: index, lastTerm: logTerm } = peer;
  return encodeMessage(
    makeMessage({ type: "MsgApp", from: 0, to: 0, term, index, logTerm, entries }),
  );
}

/** Appends a peer's answer, and the salvage that follows it. */
export function fillGap(raft: RawNode, gap: RaftMessage, salvage: LogState["salvage"] = []): void {
  const message = messageFromWire(gap);
  const last = message?.entries.at(-1);
  if (message?.type !== "MsgApp" || last === undefined) return;
  const after = { index: message.index, term: message.logTerm };
  raft.restoreEntries(after, [...message.entries, ...continuation(salvage, last)]);
}
