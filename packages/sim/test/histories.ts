// Material for histories written by hand, in which a checker must find its defect.
import type { AppliedBatch, AppliedEntry, CommittedEntry } from "@parley/chat";
import { Message, messageOf } from "@parley/protocol";
import type { Entry } from "@parley/raft";
import type { FinalState, Operation, OperationKind, Outcome } from "../src/observer.ts";

/** What the checkers have reported in this test. */
export const found: string[] = [];
export function report({ detail }: { detail: string }): void {
  found.push(detail);
}
export function forgetFound(): void {
  found.length = 0;
}

export const text = new TextEncoder();

export function raftMessage(from: number, to: number, type: string, term: number, reject = false) {
  return { from, to, type, term, reject, index: 0, commit: 0 };
}

export function entry(index: number, term: number, payload = ""): Entry {
  return { type: "EntryNormal", index, term, data: text.encode(payload) };
}

export function write(...entries: Entry[]) {
  return { hardState: undefined, entries };
}

export function committed(index: number, term: number, payload = ""): CommittedEntry {
  return { index, term, command: text.encode(payload) };
}

export function batch(...entries: Partial<AppliedEntry>[]): AppliedBatch {
  const full = entries.map((one) => ({
    index: one.index ?? 0,
    term: one.term ?? 1,
    outcome: one.outcome ?? ({ kind: "empty" } as const),
    changes: one.changes ?? [],
    deliveries: one.deliveries ?? [],
  }));
  return { appliedIndex: full.at(-1)?.index ?? 0, entries: full };
}

export function message(seq: number, fields: Partial<Message> = {}): Message {
  return messageOf(Message, {
    id: 100 + seq,
    roomId: 7,
    seq,
    authorId: 1,
    clientMessageId: `m${seq}`,
    body: `body ${seq}`,
    ...fields,
  });
}

export const TWO = "2 unread, 1 mentions";
export const NOTHING_WANTED = { starred: false, muted: false, markedSeq: 0 };

export function final(...rooms: Message[][]): FinalState {
  return {
    nodes: rooms.map((messages, i) => ({
      nodeId: i + 1,
      appliedIndex: 200,
      hash: "h",
      rooms: new Map([[7, messages]]),
      files: new Map(),
      memberships: new Map([[1, new Map([[7, NOTHING_WANTED]])]]),
      unread: new Map([[1, new Map([[7, { counted: TWO, told: TWO }]])]]),
    })),
  };
}

let nextOperation = 0;
export function operation(kind: OperationKind, fields: Partial<Operation> = {}): Operation {
  nextOperation += 1;
  return {
    id: nextOperation,
    client: "c1",
    accountId: 1,
    kind,
    invokedAt: 10,
    invokedUs: 0,
    seenRevision: 0,
    ...fields,
  };
}

export function sending(
  clientMessageId: string,
  client = "c1",
  files: readonly Uint8Array[] = [],
): Operation {
  return operation(
    { kind: "send", roomId: 7, clientMessageId, body: "", files, ordered: true },
    { client },
  );
}

export function sent(of: Message): Outcome {
  return { kind: "sent", message: of, replicas: 2 };
}
