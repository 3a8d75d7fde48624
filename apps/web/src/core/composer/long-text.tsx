// Text that is too long for a message can go as a file.
import { LIMITS } from "@parley/client/browser";
import { typedFormOf } from "@parley/protocol/text";
import { useMemo } from "react";
import { CopyButton } from "../../ui/copy-button.tsx";
import { bytesOf } from "../../ui/format.ts";
import { Alert, QuietButton } from "../../ui/parts.tsx";
import type { Draft } from "./draft.ts";
import { edit } from "./edits.ts";
import { t } from "./texts.ts";

const NEWLINE = 0x0a;
const isContinuation = (byte = 0) => (byte & 0xc0) === 0x80;

/** Text beyond the size of one file is split between lines, or else between characters. */
export function filesOf(text: string, bytesMax: number = LIMITS.fileBytesMax): File[] {
  const parts: Uint8Array<ArrayBuffer>[] = [];
  let rest = new TextEncoder().encode(text);
  while (rest.length > bytesMax) {
    let end = rest.lastIndexOf(NEWLINE, bytesMax - 1) + 1 || bytesMax;
    while (isContinuation(rest[end])) end -= 1;
    parts.push(rest.subarray(0, end));
    rest = rest.subarray(end);
  }
  const nameOf = (at: number) => `pasted-text${parts.length > 0 ? `-${at + 1}` : ""}.txt`;
  return [...parts, rest].map((part, at) => new File([part], nameOf(at)));
}

export function LongText({ draft }: { readonly draft: Draft }) {
  const { text, aside, field } = draft;
  const bytes = useMemo(() => bytesOf(aside), [aside]);
  const discard = () => {
    draft.setAside("");
    field.current?.focus();
  };
  const empty = () => {
    const { current } = field;
    if (current?.editor) current.editor.change(({ tr, doc }) => tr.delete(0, doc.content.size));
    else edit(current, () => ({ from: 0, to: text.body.length, insert: "" }));
  };
  const readField = () => field.current?.editor?.toFileText() ?? typedFormOf(text);
  const asFile = (read: () => string, then: () => void) => (
    <QuietButton
      label={t("composer.asFile")}
      onClick={() => draft.attach(filesOf(read())) && then()}
    />
  );
  return (
    <>
      <Alert text={draft.tooLong}>{asFile(readField, empty)}</Alert>
      <Alert text={aside && t("composer.aside", { bytes, most: LIMITS.bodyBytesMax })}>
        {asFile(() => aside, discard)}{" "}
        <CopyButton text={aside} label={t("composer.asideCopy")} className="quiet" />{" "}
        <QuietButton label={t("composer.asideDrop")} onClick={discard} />
      </Alert>
    </>
  );
}
