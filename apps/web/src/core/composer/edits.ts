// Changes to the plain box that the browser can undo.

/** Chromium's `insertText` lays out the field once per line, which takes seconds for hundreds. */
const TYPED_LINES_MAX = 50;

/** A text with its selection. */
export interface Selected {
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

/** Replaces `from`–`to` with `insert`. */
export interface Change {
  readonly from: number;
  readonly to: number;
  readonly insert: string;
  /** The selection afterwards, counted from `from`. By default the cursor follows `insert`. */
  readonly select?: readonly [number, number];
}

export type Editing = (now: Selected) => Change | undefined;

function selectedIn(field: HTMLTextAreaElement): Selected {
  return { text: field.value, from: field.selectionStart, to: field.selectionEnd };
}

/** Returns whether there was a change to make. */
export function edit(field: HTMLTextAreaElement | null, editing: Editing): boolean {
  const change = field && !field.readOnly && editing(selectedIn(field));
  if (!change) return false;
  const { from, insert, select: [start, end] = [insert.length, insert.length] } = change;
  field.focus();
  replaceInBox(field, change);
  field.setSelectionRange(from + start, from + end);
  return true;
}

function replaceInBox(field: HTMLTextAreaElement, { from, to, insert }: Change): void {
  field.setSelectionRange(from, to);
  const expected = field.value.slice(0, from) + insert + field.value.slice(to);
  replaceSelection(insert);
  if (field.value === expected) return;
  field.setRangeText(expected, 0, field.value.length);
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

/** `execCommand` is deprecated, but nothing else keeps the undo history. */
function replaceSelection(text: string): void {
  if (text.split("\n").length > TYPED_LINES_MAX) {
    const html = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
    // A final line break would be dropped.
    if (document.execCommand("insertHTML", false, html.replace(/\n$/, "\n<br>"))) return;
  }
  document.execCommand(text === "" ? "delete" : "insertText", false, text);
}

/** Puts `block` on lines of its own, with `breaks` line breaks around it. */
export function asBlock({ text, from, to }: Selected, block: string, breaks: 1 | 2): Change {
  const gap = "\n".repeat(breaks);
  const present = /\n{0,2}$/.exec(text.slice(0, from))?.[0].length;
  const before = from === 0 ? "" : gap.slice(present);
  return { from, to, insert: before + block + (to < text.length ? gap : "") };
}
