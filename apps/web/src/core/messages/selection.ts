import { LIMITS, type Message } from "@parley/client/browser";

export interface Selection {
  readonly seqs: ReadonlySet<number>;
  /** The anchor for range selection. */
  readonly lastSeq: number;
}

export const NOTHING_SELECTED: Selection = { seqs: new Set(), lastSeq: 0 };

/** The limit of one delete request. */
export const SELECTED_MAX = LIMITS.deleteSeqsMax;

export function toggled({ seqs }: Selection, seq: number): Selection {
  const next = new Set(seqs);
  if (!next.delete(seq) && next.size < SELECTED_MAX) next.add(seq);
  return { seqs: next, lastSeq: seq };
}

/** Adds everything selectable between the anchor and `seq`. */
export function extended(
  { seqs, lastSeq }: Selection,
  selectable: readonly number[],
  seq: number,
): Selection {
  const from = Math.min(lastSeq === 0 ? seq : lastSeq, seq);
  const to = Math.max(lastSeq, seq);
  const next = new Set(seqs);
  for (const one of selectable) {
    if (one >= from && one <= to && next.size < SELECTED_MAX) next.add(one);
  }
  return { seqs: next, lastSeq: seq };
}

/** Leaves out messages that have since been deleted. */
export function stillSelected(
  { seqs }: Selection,
  messages: readonly Message[],
): readonly number[] {
  const deleted = new Set(messages.filter((message) => message.deleted).map(({ seq }) => seq));
  return [...seqs].filter((seq) => !deleted.has(seq)).sort((one, other) => one - other);
}
