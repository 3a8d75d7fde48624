// Pastes into either kind of field. The reader of documents loads on demand.
import {
  AFTER_ADDRESS,
  isCodeOpen,
  kindOf,
  type MessageText,
  parseInline,
  type Syntax,
  textIn,
} from "@parley/protocol/text";
import { flushSync } from "react-dom";
import { pasteInBox } from "./box-pasting.ts";
import { findCopiedTree } from "./copied-message.ts";
import { fitsInTable, splitCells, toRows, widthOf } from "./editor/cells.ts";
import { findOwnCopy } from "./editor/copying.ts";
import type { Editor } from "./editor/editor.ts";
import { fillCells, isInCell } from "./editor/fill-cells.ts";
import { isLiteralCommand } from "./editor/inline-rules.ts";
import {
  insertPlainText,
  insertSlice,
  insertTree,
  isTooLong,
  takesTextOnly,
} from "./editor/insert.ts";
import { marks } from "./editor/schema.ts";
import { edit } from "./edits.ts";
import type { Field } from "./field.ts";
import type { Clipboard, Pasted } from "./paste/clipboard.ts";
import type { LeftOut } from "./paste/left-out.ts";

/** If the reader has not loaded after this time, the plain text is pasted. */
const WAIT_MS = 3_000;
const ADDRESS = /^https?:\/\/\S+$/;

/** The field. The plain box also needs `onText`, since a paste may change its `exact` flag. */
interface Target {
  readonly field: Field;
  readonly isExact: boolean;
  readonly onText: (text: MessageText) => void;
}

let reader: typeof import("./paste/clipboard.ts") | undefined;
const waiting: (() => void)[] = [];

export async function loadReader(): Promise<void> {
  reader ??= await import("./paste/clipboard.ts").catch(() => undefined);
}

/** Waiting pastes use their plain text now, so that a key or a click can't overtake them. */
export function stopWaitingForReader(): void {
  for (const stop of waiting.splice(0)) stop();
}

function waitForReader(): Promise<void> {
  return new Promise((resolve) => {
    waiting.push(resolve);
    setTimeout(resolve, WAIT_MS);
    void loadReader().then(resolve);
  });
}

/**
 * Pastes the first of these that applies: a link over selected words, an editor's own copy, literal
 * text (in code, or if too long), a copied message, HTML, table cells, plain text. Resolves with
 * what was left out. It waits only if the reader of HTML has yet to load.
 */
export async function paste(target: Target, clipboard: Clipboard): Promise<readonly LeftOut[]> {
  const { field } = target;
  const { editor } = field;
  const { html } = clipboard;
  const text = clipboard.text.replace(/\r\n?/g, "\n");
  const isLiteral = isInCodeOrCommand(field);
  if (
    !isLiteral &&
    (editor ? pasteWithoutReader(editor, clipboard) : linkWords(field, text.trim()))
  )
    return [];
  if (isLiteral || isTooLong(text)) {
    pastePlainText(target, text);
    return isLiteral || html === "" ? [] : ["formatting"];
  }
  const tree = linkToWhole(text.trim()) ?? (html === "" ? findCopiedTree(text) : undefined);
  if (tree) return pasteTree(target, text, tree);
  if (html !== "" && reader === undefined) await waitForReader();
  const pasted: Pasted =
    html === ""
      ? { leftOut: [] }
      : (reader?.readClipboard(clipboard) ?? { leftOut: ["formatting"] });
  if (pasted.tree) return pasteTree(target, text, pasted.tree, pasted.leftOut);
  if (!editor || !pasteCells(editor, text)) pastePlainText(target, text);
  return pasted.leftOut;
}

/** A paste that is only an address is one link, even where a typed one would end earlier. */
function linkToWhole(url: string): Syntax[] | undefined {
  if (!ADDRESS.test(url) || AFTER_ADDRESS.test(url)) return undefined;
  const [first = ""] = parseInline(url);
  const rest = url.slice(textIn(first).length);
  // Chinese and Japanese put no space between an address and the sentence that goes on.
  const isSentence = !/[\p{L}\p{N}]/u.test(rest) || /[@＠，。、；：！？]/.test(rest);
  if (kindOf(first) !== "a" || isSentence) return undefined;
  return [{ kind: "p", children: [{ kind: "a", url, children: [url] }] }];
}

/** Pastes tab-separated text as cells. Lines without tabs stay in one cell if that has text. */
function pasteCells(editor: Editor, text: string): boolean {
  const { selection } = editor.readState();
  if (!isInCell(selection)) return false;
  const rows = splitCells(text);
  const isAmidWords = selection.empty && selection.$from.node(-1).textContent !== "";
  const areCells = widthOf(rows) > 1 || (rows.length > 1 && !isAmidWords);
  return areCells && fitsInTable(rows) && editor.change(({ tr }) => fillCells(tr, toRows(rows)));
}

export function pastePlainText(target: Target, text: string): void {
  const { field } = target;
  if (text === "") return;
  if (field.editor) field.editor.change((state) => insertPlainText(state, text));
  else changeBox(target, field, text.replace(/\r\n?/g, "\n"));
}

function isInCodeOrCommand(field: Field): boolean {
  if (field.editor) return takesTextOnly(field.editor.readState());
  const before = field.value.slice(0, field.selectionStart);
  return isCodeOpen(before) || isLiteralCommand(before);
}

function pasteTree(
  target: Target,
  text: string,
  tree: Syntax[],
  leftOut: readonly LeftOut[] = [],
): readonly LeftOut[] {
  const { field } = target;
  if (field.editor === undefined) {
    changeBox(target, field, text, tree);
    return leftOut;
  }
  const kinds = tree.map(kindOf);
  const fitsInCell = kinds.join() === "table" || kinds.every((kind) => kind === "p");
  const isFlattened = !fitsInCell && isInCell(field.editor.readState().selection);
  field.editor.change((state) => insertTree(state, tree, text));
  return isFlattened ? [...new Set<LeftOut>([...leftOut, "formatting"])] : leftOut;
}

/** An address over selected words links them, and the editor's own copy stays as it is. */
function pasteWithoutReader(editor: Editor, { text, html }: Clipboard): boolean {
  const {
    doc,
    selection: { from, to },
  } = editor.readState();
  const url = text.trim();
  // The selection must be within one line, and have no address of its own.
  if (ADDRESS.test(url) && /^(?!.*:\/\/).+$/.test(doc.textBetween(from, to, "\n")))
    return editor.change(({ tr }) => tr.addMark(from, to, marks.a.create({ url })));
  const own = findOwnCopy(text, html);
  return own !== undefined && editor.change((state) => insertSlice(state, own));
}

function linkWords(box: HTMLTextAreaElement, url: string): boolean {
  return edit(box, ({ text, from, to }) => {
    const words = text.slice(from, to);
    // One line without an address or brackets, and not the target in `[label](target)`.
    const areWords = /^(?!.*(?::\/\/|[[\]])).+$/.test(words) && text[from - 1] !== "(";
    const escaped = url.replaceAll("(", "%28").replaceAll(")", "%29");
    return areWords && ADDRESS.test(url)
      ? { from, to, insert: `[${words}](${escaped})` }
      : undefined;
  });
}

function changeBox(target: Target, box: HTMLTextAreaElement, text: string, tree?: Syntax[]): void {
  edit(box, (now) => {
    const change = pasteInBox(now, target.isExact, text, tree);
    if (change.exact === target.isExact) return change;
    // This bypasses the browser's undo, which would restore the text but not its `exact` flag.
    flushSync(() => target.onText({ body: change.insert, exact: change.exact }));
    if (change.select) box.setSelectionRange(change.select[0], change.select[1]);
    return undefined;
  });
}
