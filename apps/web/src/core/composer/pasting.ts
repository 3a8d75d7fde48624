// Pastes into either kind of field. The reader of documents and cells loads on demand.
import {
  isCodeOpen,
  isTooIntricate,
  type MessageText,
  parse,
  type Syntax,
  write,
} from "@parley/protocol/text";
import { type Editor, findOwnCopy } from "./editor/editor.ts";
import { insertPlainText, insertTree, takesTextOnly } from "./editor/insert.ts";
import { marks } from "./editor/schema.ts";
import { asBlock, edit } from "./edits.ts";
import type { Field } from "./field.ts";
import type { Clipboard, Pasted } from "./paste/clipboard.ts";
import type { LeftOut } from "./paste/left-out.ts";

/** After that, the plain text is pasted. */
const WAIT_MS = 3_000;
const ADDRESS = /^https?:\/\/\S+$/;

/** The field, and how to give the plain box a text in another form. */
interface Target {
  readonly field: Field;
  readonly isExact: boolean;
  readonly onText: (text: MessageText) => void;
}

let reader: typeof import("./paste/clipboard.ts") | undefined;

export async function loadReader(): Promise<void> {
  reader ??= await import("./paste/clipboard.ts").catch(() => undefined);
}

/** Resolves with what was left out. It pastes at once, unless the reader has yet to load. */
export async function paste(target: Target, clipboard: Clipboard): Promise<readonly LeftOut[]> {
  const { field } = target;
  const { text, html } = clipboard;
  const { editor } = field;
  const isInCode = editor
    ? takesTextOnly(editor.readState())
    : isCodeOpen(field.value.slice(0, field.selectionStart));
  if (!isInCode && (editor ? pasteWithoutReader(editor, clipboard) : linkWords(field, text.trim())))
    return [];
  const needsReader = !isInCode && (html !== "" || text.includes("\t"));
  if (needsReader && reader === undefined)
    await Promise.race([loadReader(), new Promise((resolve) => setTimeout(resolve, WAIT_MS))]);
  const pasted: Pasted | undefined = needsReader ? reader?.readClipboard(clipboard) : undefined;
  if (pasted === undefined || isTooIntricate(pasted.tree)) {
    pastePlainText(field, text);
    return needsReader ? ["formatting"] : [];
  }
  if (editor) editor.change((state) => insertTree(state, pasted.tree));
  else pasteTreeInBox(target, field, pasted.tree);
  return pasted.leftOut;
}

export function pastePlainText(field: Field, text: string): void {
  if (text === "") return;
  if (field.editor) field.editor.change((state) => insertPlainText(state, text));
  else edit(field, ({ from, to }) => ({ from, to, insert: text.replace(/\r\n?/g, "\n") }));
}

/** An address over selected words links them, and the editor's own copy stays as it is. */
function pasteWithoutReader(editor: Editor, { text, html }: Clipboard): boolean {
  const {
    doc,
    selection: { from, to },
  } = editor.readState();
  const url = text.trim();
  if (ADDRESS.test(url) && /^(?!.*:\/\/).+$/.test(doc.textBetween(from, to, "\n")))
    return editor.change(({ tr }) => tr.addMark(from, to, marks.a.create({ url })));
  const own = findOwnCopy(text, html);
  return own !== undefined && editor.change(({ tr }) => tr.replaceSelection(own));
}

function linkWords(box: HTMLTextAreaElement, url: string): boolean {
  return edit(box, ({ text, from, to }) => {
    const words = text.slice(from, to);
    const areWords = /^(?!.*(?::\/\/|[[\]])).+$/.test(words) && text[from - 1] !== "(";
    const escaped = url.replaceAll("(", "%28").replaceAll(")", "%29");
    return areWords && ADDRESS.test(url)
      ? { from, to, insert: `[${words}](${escaped})` }
      : undefined;
  });
}

function pasteTreeInBox({ isExact, onText }: Target, box: HTMLTextAreaElement, tree: Syntax[]) {
  const { body, exact } = write(tree);
  if (box.readOnly) return;
  if (!exact === !isExact || !/[*_~`\\<|\t\n]/.test(body)) {
    edit(box, (now) => (body.includes("\n") ? asBlock(now, body, 2) : { ...now, insert: body }));
    return;
  }
  // One text can't be in two forms, so all of it is written anew.
  const read = (start: number, end?: number) =>
    parse({ body: box.value.slice(start, end), exact: isExact });
  onText(write([...read(0, box.selectionStart), ...tree, ...read(box.selectionEnd)]));
}
