/**
 * What goes to the apply thread and comes back, packed into one buffer each way: a batch has
 * thousands of small byte arrays, and cloning each costs more than applying it.
 */
import type {
  AccessChange,
  AppliedBatch,
  AppliedEntry,
  Audience,
  CommittedEntry,
  Delivery,
  Outcome,
} from "@parley/chat";
import type { ApplyRequest } from "@parley/chat/server";
import { ByteReader, ByteWriter } from "./bytes.ts";
import { encodeConfState } from "./conf-state-codec.ts";

const NO_CHANGES: readonly AccessChange[] = [];
const EMPTY_OUTCOME: Outcome = { kind: "empty" };
const EVERYONE: Audience = { kind: "everyone" };

const OUTCOME = { empty: 0, ok: 1, refused: 2 } as const;
const AUDIENCE = { everyone: 0, room: 1, account: 2 } as const;

export interface ApplyAnswer {
  readonly batch: AppliedBatch;
  readonly durableApplied: number;
  /** The WAL's length from when a checkpoint is due until it is done; otherwise 0. */
  readonly walFrames: number;
}

export interface UnpackedRequest {
  readonly entries: readonly CommittedEntry[];
  /** Encoded; see `conf-state-codec.ts`. */
  readonly confState: Uint8Array | undefined;
}

/** One for each thread: to allocate a buffer costs more than to fill it. */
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
  const entries: CommittedEntry[] = [];
  for (let left = reader.u32(); left > 0; left--) {
    entries.push({ index: reader.u53(), term: reader.u53(), command: reader.bytes() });
  }
  return { entries, confState };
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
  const appliedIndex = reader.u53();
  const entries: AppliedEntry[] = [];
  for (let left = reader.u32(); left > 0; left--) {
    const index = reader.u53();
    const term = reader.u53();
    const outcome = unpackOutcome(reader);
    const changes = reader.u8() === 0 ? NO_CHANGES : JSON.parse(reader.text());
    const deliveries: Delivery[] = [];
    for (let count = reader.u32(); count > 0; count--) deliveries.push(unpackDelivery(reader));
    entries.push({ index, term, outcome, changes, deliveries });
  }
  return { batch: { appliedIndex, entries }, durableApplied, walFrames };
}

function packOutcome(outcome: Outcome): void {
  switch (outcome.kind) {
    case "empty":
      writer.u8(OUTCOME.empty);
      return;
    case "ok":
      writer.u8(OUTCOME.ok).bytes(outcome.response);
      return;
    case "refused":
      writer.u8(OUTCOME.refused).text(JSON.stringify(outcome.error));
      return;
  }
}

function unpackOutcome(reader: ByteReader): Outcome {
  const kind = reader.u8();
  switch (kind) {
    case OUTCOME.empty:
      return EMPTY_OUTCOME;
    case OUTCOME.ok:
      return { kind: "ok", response: reader.bytes() };
    case OUTCOME.refused:
      return { kind: "refused", error: JSON.parse(reader.text()) };
    default:
      throw new TypeError(`an outcome of the unknown kind ${kind}`);
  }
}

function packDelivery({ audience, event }: Delivery): void {
  switch (audience.kind) {
    case "everyone":
      writer.u8(AUDIENCE.everyone);
      break;
    case "room":
      writer.u8(AUDIENCE.room).u53(audience.roomId);
      writer.u53(audience.exceptAccountId).u53(audience.ofSeq);
      break;
    case "account":
      writer.u8(AUDIENCE.account).u53(audience.accountId).u53(audience.roomId);
      break;
  }
  writer.bytes(event);
}

function unpackDelivery(reader: ByteReader): Delivery {
  const audience = unpackAudience(reader);
  return { audience, event: reader.bytes() };
}

function unpackAudience(reader: ByteReader): Audience {
  const kind = reader.u8();
  switch (kind) {
    case AUDIENCE.everyone:
      return EVERYONE;
    case AUDIENCE.room:
      return {
        kind: "room",
        roomId: reader.u53(),
        exceptAccountId: reader.u53(),
        ofSeq: reader.u53(),
      };
    case AUDIENCE.account:
      return { kind: "account", accountId: reader.u53(), roomId: reader.u53() };
    default:
      throw new TypeError(`an audience of the unknown kind ${kind}`);
  }
}
