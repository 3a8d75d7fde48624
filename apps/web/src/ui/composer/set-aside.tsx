// A huge paste can take browsers minutes to lay out in a field. It is saved beside the draft
// instead, until the user discards it.
import { LIMITS } from "@parley/client/browser";
import { type ClipboardEvent, type DragEvent, useState } from "react";
import { saveTextAside, textAside } from "../../chat/saved.ts";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { bytesOf } from "../common/format.ts";
import { lazyPart } from "../common/lazy.tsx";
import { Alert, QuietButton } from "../common/parts.tsx";

/** In UTF-16 units. Shorter text can be trimmed in the field. */
const FIELD_MAX = 4 * LIMITS.bodyBytesMax;

const CopyButton = lazyPart(async () => (await import("../common/copy-button.tsx")).CopyButton);

export function useSetAside(roomId: number, threadRootSeq: number) {
  const { scope } = useChat();
  const [text, setText] = useState(() => textAside(scope, roomId, threadRootSeq));
  const keep = (next: string) => {
    saveTextAside(scope, roomId, threadRootSeq, next);
    setText(next);
  };
  const take = (event: ClipboardEvent | DragEvent, given: DataTransfer) => {
    const next = given.getData("text/plain");
    if (next.length <= FIELD_MAX) return;
    event.preventDefault();
    // Never overwrite an earlier paste.
    keep(text === "" ? next : `${text}\n${next}`);
  };
  return {
    onPaste: (event: ClipboardEvent) => take(event, event.clipboardData),
    onDrop: (event: DragEvent) => take(event, event.dataTransfer),
    notice: text !== "" && (
      <Alert text={t("composer.aside", { bytes: bytesOf(text), most: LIMITS.bodyBytesMax })}>
        <CopyButton text={text} label={t("composer.asideCopy")} className="quiet" />{" "}
        <QuietButton label={t("composer.asideDrop")} onClick={() => keep("")} />
      </Alert>
    ),
  };
}
