/**
 * What crosses to the chat's threads and back, packed into one buffer. A batch has thousands of
 * small byte arrays, and cloning each costs more than applying it.
 */
import type {
  AccessChange,
  AppliedBatch,
  AppliedEntry,
  Audience,
  ChatAnswer,
  ChatQuery,
  CommittedEntry,
  Delivery,
  Outcome,
} from "@parley/chat";
import type { ApplyRequest } from "@parley/chat/service";
import { ByteReader, ByteWriter } from "../bytes.ts";
import { encodeConfState } from "../conf-state-codec.ts";

const NO_CHANGES: readonly AccessChange[] = [];
const EMPTY_OUTCOME: Outcome = { kind: "empty" };
const EVERYONE: Audience = { kind: "everyone" };

const OUTCOME = { empty: 0, ok: 1, refused: 2 } as const;
const AUDIENCE = { everyone: 0, room: 1, account: 2 } as const;

interface ApplyAnswer {
  readonly batch: AppliedBatch;
  readonly durableApplied: number;
  /** The WAL's length from when a checkpoint is due until it is done; otherwise 0. */
  readonly walFrames: number;
}

interface UnpackedRequest {
  readonly entries: readonly CommittedEntry[];
  /** Encoded; see `conf-state-codec.ts`. */
  readonly confState: Uint8Array | undefined;
}

/** Shared, because allocating a buffer costs more than filling it. */
const writer = new ByteWriter();

export function packApplyRequest(request: ApplyRequest): ArrayBuffer {
  const confState = request.confState && encodeConfState(request.confState);
  writer.u8(confState === undefined ? 0 : 1);
  if (confState !== undefined) writer.bytes(confState);
  writer.u32(request.entries.length);
  for (const { index, term, command } of request.entries) {
    writer.u53(index).u53(term).bytes(command);
  }
  return writer.take();
}

/** The commands are views into `packed`. */
export function unpackApplyRequest(packed: ArrayBuffer): UnpackedRequest {
  const reader = new ByteReader(new Uint8Array(packed));
  const confState = reader.u8() === 0 ? undefined : reader.bytes();
  return { confState, entries: reader.list(unpackCommand) };
}

function unpackCommand(reader: ByteReader): CommittedEntry {
  return { index: reader.u53(), term: reader.u53(), command: reader.bytes() };
}

export function packBatch({ batch, durableApplied, walFrames }: ApplyAnswer): ArrayBuffer {
  writer.u53(durableApplied).u32(walFrames).u53(batch.appliedIndex).u32(batch.entries.length);
  for (const entry of batch.entries) {
    writer.u53(entry.index).u53(entry.term);
    packOutcome(entry.outcome);
    // Rare and of many shapes: not worth a layout of their own.
    if (entry.changes.length === 0) writer.u8(0);
    else writer.u8(1).text(JSON.stringify(entry.changes));
    writer.u32(entry.deliveries.length);
    for (const delivery of entry.deliveries) packDelivery(delivery);
  }
  return writer.take();
}

/** Responses and events are views into `packed`. */
export function unpackBatch(packed: ArrayBuffer): ApplyAnswer {
  const reader = new ByteReader(new Uint8Array(packed));
  const durableApplied = reader.u53();
  const walFrames = reader.u32();
  const batch = { appliedIndex: reader.u53(), entries: reader.list(unpackEntry) };
  return { batch, durableApplied, walFrames };
}

function unpackEntry(reader: ByteReader): AppliedEntry {
  return {
    index: reader.u53(),
    term: reader.u53(),
    outcome: unpackOutcome(reader),
    changes: reader.u8() === 0 ? NO_CHANGES : JSON.parse(reader.text()),
    deliveries: reader.list(unpackDelivery),
  };
}

function packOutcome(outcome: Outcome): void {
  writer.u8(OUTCOME[outcome.kind]);
  if (outcome.kind === "ok") writer.bytes(outcome.response);
  if (outcome.kind === "refused") writer.text(JSON.stringify(outcome.error));
}

function unpackOutcome(reader: ByteReader): Outcome {
  const kind = reader.u8();
  if (kind === OUTCOME.ok) return { kind: "ok", response: reader.bytes() };
  if (kind === OUTCOME.refused) return { kind: "refused", error: JSON.parse(reader.text()) };
  return EMPTY_OUTCOME;
}

function packDelivery({ audience: to, event }: Delivery): void {
  writer.u8(AUDIENCE[to.kind]);
  if (to.kind === "everyone") writer.u53(to.aboutId ?? 0);
  if (to.kind === "room") writer.u53(to.roomId).u53(to.exceptAccountId).u53(to.ofSeq);
  if (to.kind === "account") writer.u53(to.roomId).u53(to.accountId);
  writer.bytes(event);
}

function unpackDelivery(reader: ByteReader): Delivery {
  return { audience: unpackAudience(reader), event: reader.bytes() };
}

function unpackAudience(reader: ByteReader): Audience {
  const kind = reader.u8();
  if (kind === AUDIENCE.everyone) {
    const aboutId = reader.u53();
    return aboutId === 0 ? EVERYONE : { kind: "everyone", aboutId };
  }
  const roomId = reader.u53();
  if (kind === AUDIENCE.account) return { kind: "account", accountId: reader.u53(), roomId };
  return { kind: "room", roomId, exceptAccountId: reader.u53(), ofSeq: reader.u53() };
}

/** Operations and their responses are packed, as are pages. The rest is rare, and is cloned. */
const PACKED = { one: 0, several: 1, page: 2 } as const;

export function packQuery(query: ChatQuery): ChatQuery | ArrayBuffer {
  if (query.kind !== "operation" && query.kind !== "several") return query;
  const queries = query.kind === "several" ? query.queries : [query];
  writer.reset().u8(query.kind === "several" ? PACKED.several : PACKED.one);
  writer.u32(queries.length);
  for (const { operation, accountId, sessionId, request } of queries) {
    writer.text(operation).u53(accountId).u53(sessionId).bytes(request);
  }
  return writer.take();
}

export function unpackQuery(packed: ArrayBuffer): ChatQuery {
  const reader = new ByteReader(new Uint8Array(packed));
  const isSeveral = reader.u8() === PACKED.several;
  const queries = reader.list(() => ({
    kind: "operation" as const,
    operation: reader.text(),
    accountId: reader.u53(),
    sessionId: reader.u53(),
    request: reader.bytes(),
  }));
  return isSeveral ? { kind: "several", queries } : (queries[0] as ChatQuery);
}

export function packAnswer(answer: ChatAnswer): ChatAnswer | ArrayBuffer {
  if (answer.kind === "page") {
    writer.reset().u8(PACKED.page).u53(answer.revision);
    writer.u53(answer.upToRevision).u32(answer.events.length);
    for (const { revision, event } of answer.events) writer.u53(revision).bytes(event);
    return writer.take();
  }
  if (answer.kind !== "response" && answer.kind !== "several") return answer;
  const answers = answer.kind === "several" ? answer.answers : [answer];
  writer.reset().u8(answer.kind === "several" ? PACKED.several : PACKED.one);
  writer.u53(answer.revision).u32(answers.length);
  for (const one of answers) {
    if (one.kind === "response") writer.u8(OUTCOME.ok).bytes(one.response);
    else writer.u8(OUTCOME.refused).text(JSON.stringify(one));
  }
  return writer.take();
}

export function unpackAnswer(packed: ChatAnswer | ArrayBuffer): ChatAnswer {
  if (!(packed instanceof ArrayBuffer)) return packed;
  const reader = new ByteReader(new Uint8Array(packed));
  const [form, revision] = [reader.u8(), reader.u53()];
  if (form === PACKED.page) {
    const upToRevision = reader.u53();
    const events = reader.list(() => ({ revision: reader.u53(), event: reader.bytes() }));
    return { kind: "page", revision, upToRevision, events };
  }
  const answers = reader.list<ChatAnswer>(() =>
    reader.u8() === OUTCOME.ok
      ? { kind: "response", revision, response: reader.bytes() }
      : JSON.parse(reader.text()),
  );
  return form === PACKED.one ? (answers[0] as ChatAnswer) : { kind: "several", revision, answers };
}
