// The editor: ProseMirror around one Markdown text. Formats are decorations of that text, so there
// is nothing to convert, and opening and saving a message can't change it.
import { closeHistory, history, redo, undo } from "prosemirror-history";
import { Schema } from "prosemirror-model";
import { EditorState, TextSelection, type Transaction } from "prosemirror-state";
import { EditorView } from "prosemirror-view";
import { isPressed } from "../../ui/keyboard.ts";
import { type Chips, decorating } from "./decorations.ts";
import type { Field } from "./field.ts";

/** So a position in the document is an index into the text. */
const SCHEMA = new Schema({
  nodes: { doc: { content: "text*", marks: "", code: true, whitespace: "pre" }, text: {} },
});

export interface EditorOptions {
  readonly onText: (text: string) => void;
  readonly isReadOnly: () => boolean;
  readonly chips: Chips;
}

export interface Editor {
  /** Takes over a text that was not typed here. The cursor stays if its surroundings do. */
  show(text: string): void;
  destroy(): void;
}

/** Makes `mount` a `Field`. */
export function createEditor(mount: HTMLElement, text: string, options: EditorOptions): Editor {
  const doc = SCHEMA.node("doc", null, text === "" ? [] : SCHEMA.text(text));
  const selection = TextSelection.create(doc, text.length);
  const view: EditorView = new EditorView(
    { mount },
    {
      state: EditorState.create({
        doc,
        selection,
        plugins: [history(), decorating(options.chips)],
      }),
      dispatchTransaction(change) {
        const isTyped = change.docChanged && change.getMeta("addToHistory") !== false;
        // A field that is not editable would lose the focus, so the change is taken back instead.
        view.updateState(isTyped && options.isReadOnly() ? view.state : view.state.apply(change));
        if (!isTyped) return;
        options.onText(view.state.doc.textContent);
        mount.dispatchEvent(new Event("input", { bubbles: true }));
      },
      handleKeyDown: onKey,
      handleTextInput: (_, from, to, typed) => type(view, typed, [from, to]),
      handlePaste(_, { clipboardData }) {
        const pasted = clipboardData?.getData("text/plain") ?? "";
        return announce(mount, "insertFromPaste") ? type(view, pasted) : true;
      },
      handleDOMEvents: {
        // The page has its own use for Escape, and takes files itself.
        keydown: (_, { key }) => key === "Escape",
        drop: (_, { dataTransfer }) => dataTransfer?.types.includes("Files"),
        // Browsers put the cursor at the start. The view would move it back only 20 ms later.
        focus() {
          if (selectionOf(view).every((at) => at === 0) || !holdsSelection(view)) view.focus();
        },
        beforeinput(_, event) {
          const { inputType, data } = event;
          const isOwn = inputType === "insertText" || /^delete(?:Content|Word)/.test(inputType);
          // Browsers would put the lines of a dictated text into elements of their own. And they
          // take seconds to remove a selection with many decorations.
          const isSpecial = data?.includes("\n") || getSelection()?.isCollapsed === false;
          if (!isOwn || !isSpecial || !event.cancelable) return false;
          event.preventDefault();
          return type(view, data ?? "");
        },
      },
      clipboardTextSerializer: ({ content }) => content.textBetween(0, content.size),
    },
  );
  Object.defineProperties(mount, Object.getOwnPropertyDescriptors(fieldOf(view, options)));
  return { show: (next) => show(view, next), destroy: () => view.destroy() };
}

function fieldOf(view: EditorView, options: EditorOptions): Omit<Field, keyof HTMLElement> {
  return {
    get value() {
      return view.state.doc.textContent;
    },
    get selectionStart() {
      return Math.min(...selectionOf(view));
    },
    get selectionEnd() {
      return Math.max(...selectionOf(view));
    },
    get readOnly() {
      return options.isReadOnly();
    },
    setSelectionRange: (start, end) => view.dispatch(selecting(view.state.tr, start, end)),
    replaceRange(from, to, text) {
      // Undo brings back the selection of before, which the view may not have heard of yet.
      view.dispatch(selecting(view.state.tr, ...selectionOf(view)));
      view.dispatch(closeHistory(view.state.tr.insertText(text, from, to)).scrollIntoView());
      view.dispatch(closeHistory(view.state.tr));
    },
  };
}

/** The view hears of a new selection only after the next key may have come. */
function selectionOf(view: EditorView): [anchor: number, head: number] {
  const { anchorNode, anchorOffset = 0, focusNode, focusOffset = 0 } = getSelection() ?? {};
  const { anchor, head } = view.state.selection;
  if (!anchorNode || !focusNode || !holdsSelection(view)) return [anchor, head];
  const start = view.posAtDOM(anchorNode, anchorOffset);
  const isCursor = anchorNode === focusNode && anchorOffset === focusOffset;
  return [start, isCursor ? start : view.posAtDOM(focusNode, focusOffset)];
}

function holdsSelection({ dom }: EditorView): boolean {
  const { anchorNode = null, focusNode = null } = getSelection() ?? {};
  return dom.contains(anchorNode) && dom.contains(focusNode);
}

function selecting(change: Transaction, anchor: number, head: number): Transaction {
  const within = (at: number) => Math.max(0, Math.min(at, change.doc.content.size));
  return change.setSelection(TextSelection.create(change.doc, within(anchor), within(head)));
}

function type(view: EditorView, text: string, range = selectionOf(view)): true {
  const [start, end] = [Math.min(...range), Math.max(...range)];
  const clean = text.replace(/\r\n?/g, "\n");
  const change = view.state.tr.insertText(clean, start, end);
  view.dispatch(selecting(change, start + clean.length, start + clean.length).scrollIntoView());
  return true;
}

/** Tells the field's tools what a text box would tell them. Returns false if they have done it. */
function announce(field: Element, inputType: string): boolean {
  return field.dispatchEvent(new InputEvent("beforeinput", { inputType, cancelable: true }));
}

function onKey(view: EditorView, event: KeyboardEvent): boolean {
  const { state, dispatch, dom } = view;
  if (event.key === "Enter") return announce(dom, "insertLineBreak") ? type(view, "\n") : true;
  if (isPressed(event, "Ctrl Z")) return undo(state, dispatch) || true;
  const isRedo = isPressed(event, "Ctrl Shift Z") || isPressed(event, "Ctrl Y");
  return isRedo && (redo(state, dispatch) || true);
}

function show(view: EditorView, next: string): void {
  const now = view.state.doc.textContent;
  if (now === next) return;
  const most = Math.min(now.length, next.length);
  let [start, end] = [0, 0];
  while (end < most && now.at(-1 - end) === next.at(-1 - end)) end += 1;
  while (start + end < most && now[start] === next[start]) start += 1;
  const change = selecting(view.state.tr, ...selectionOf(view));
  change.insertText(next.slice(start, next.length - end), start, now.length - end);
  view.dispatch(change.setMeta("addToHistory", false));
}
