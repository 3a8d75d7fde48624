// What the composer needs of its field, which is the editor or the plain box.
import { ObservableValue } from "@parley/client/browser";
import type { KeyboardEvent, RefObject } from "react";
import { read, write } from "../../chat/local-storage.ts";
import type { Editor } from "./editor/editor.ts";

/** Both have the attribute `data-field`, and the message's body as their `value`. */
export type Field =
  | (HTMLDivElement & { readonly editor: Editor; readonly value: string })
  | (HTMLTextAreaElement & { readonly editor?: undefined });

export type FieldRef = RefObject<Field | null>;
export type FieldKey = KeyboardEvent<Field>;

const PLAIN_KEY = "parley:plain-field";

/** Whether this browser's user has chosen the plain box. */
export const isFieldPlain = new ObservableValue(read(PLAIN_KEY) !== undefined);

export function choosePlainField(isPlain: boolean): void {
  write(PLAIN_KEY, isPlain ? "1" : undefined);
  isFieldPlain.set(isPlain);
}
