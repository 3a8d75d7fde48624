// The typed form of an exact message reads as another message, so the page remembers the original.
import { type MessageText, parse, type Syntax, typedFormOf } from "@parley/protocol/text";

let copied: { readonly typed: string; readonly tree: Syntax[] } | undefined;

/** Returns the text for the clipboard. */
export function rememberCopy(message: MessageText): string {
  const typed = typedFormOf(message);
  copied = message.exact ? { typed, tree: parse(message) } : undefined;
  return typed;
}

export function findCopiedTree(text: string): Syntax[] | undefined {
  return copied?.typed === text ? copied.tree : undefined;
}
