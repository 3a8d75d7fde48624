// The texts of messages that wait for their files. An upload ends with its page, so the next page
// puts such a text back into the draft.

import type { MessageText } from "@parley/protocol/text";
import { keptKeys, read, readText, savedDraft, writeText } from "./local-storage.ts";

export interface WaitingTexts {
  keep(id: string, text: MessageText): void;
  /** The outbox has it now. */
  forget(id: string, text: MessageText): void;
  /** It goes back into the draft. */
  takeBack(id: string, text: MessageText): void;
}

export function waitingTexts(scope: string, roomId: number, threadRootSeq: number): WaitingTexts {
  const draft = savedDraft(scope, roomId, threadRootSeq);
  const prefix = `${draft.key}:waiting:`;
  const restore = (key: string) => {
    draft.prepend(readText(key));
    writeText(key, { body: "" });
  };
  keptKeys(prefix).forEach(restore);
  const forget = (id: string, text: MessageText) => {
    const { body, exact } = draft.get();
    // A tab that was opened meanwhile has taken it for such a leftover.
    const isRestored = text.body !== "" && !read(prefix + id) && body.startsWith(text.body);
    if (isRestored) draft.set({ body: body.slice(text.body.length).trimStart(), exact });
    writeText(prefix + id, { body: "" });
  };
  return {
    keep: (id, text) => writeText(prefix + id, text),
    forget,
    takeBack(id, text) {
      forget(id, text);
      draft.prepend(text);
    },
  };
}
