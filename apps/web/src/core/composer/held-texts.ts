// Fast typists press Enter again while a message is being stored. Each Enter ends a message, and
// its text stays in the field until it is stored too.
import type { MessageText } from "@parley/protocol/text";
import { flushSync } from "react-dom";
import type { Draft } from "./draft.ts";
import type { Editor } from "./editor/editor.ts";
import type { Field } from "./field.ts";

/** The messages at the start of a draft that are being sent. Call `release` in the end. */
export class HeldTexts {
  readonly #draft: Draft;
  readonly #field: Field | null;
  #texts: MessageText[] = [];

  constructor(draft: Draft) {
    this.#draft = draft;
    this.#field = draft.field.current;
    // Keeps shortcodes from being replaced in text that `removeFirst` has yet to find.
    this.#field?.toggleAttribute("data-sending", true);
  }

  get first(): MessageText | undefined {
    return this.#texts[0];
  }

  /** Undefined also after the user has left the room. */
  get #editor(): Editor | undefined {
    return this.#field?.isConnected ? this.#field.editor : undefined;
  }

  /** Holds all that is not held yet. */
  add(): MessageText {
    const { body, exact } = this.#draft.current();
    const heldLength = this.#texts.reduce((length, text) => length + text.body.length, 0);
    const text = this.#editor?.hold() ?? { body: body.slice(heldLength), exact };
    // Ignoring key repeat bounds the queue by the text's length.
    if (this.first === undefined || text.body.trim() !== "") this.#texts.push(text);
    return text;
  }

  /** Text typed since then stays. If the message itself was changed, all stays and none is held. */
  removeFirst(): void {
    const sent = this.#texts.shift()?.body ?? "";
    if (!(this.#editor?.removeHeld() ?? this.#removeFromBody(sent))) this.release();
  }

  release(): void {
    this.#texts = [];
    this.#editor?.release();
    this.#field?.removeAttribute("data-sending");
  }

  #removeFromBody(sent: string): boolean {
    const { body, exact } = this.#draft.current();
    if (!body.startsWith(sent)) return false;
    const after = body.slice(sent.length);
    // The editor began the next message on a line of its own.
    const rest = this.#field?.editor ? after.replace(/^\n+/, "") : after;
    // The next read of the field must not see the old text.
    flushSync(() => this.#draft.change({ body: rest, exact: exact && rest !== "" }));
    return true;
  }
}
