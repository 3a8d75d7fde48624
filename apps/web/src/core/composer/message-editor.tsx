import { LIMITS, type Message } from "@parley/client/browser";
import { useEffect, useRef, useState } from "react";
import { useChat } from "../../ui/chat-context.ts";
import { withEmoji } from "../../ui/emoji/with-emoji.ts";
import { tooLongText } from "../../ui/format.ts";
import { useAction } from "../../ui/hooks.ts";
import { wordsOf } from "../../ui/markdown/markdown.tsx";
import { Alert, Button, PrimaryButton, Status } from "../../ui/parts.tsx";
import { rich, t } from "./later-texts.ts";
import { type FieldKey, TextField } from "./text-field.tsx";

interface MessageEditorProps {
  readonly message: Message;
  /** Called after saving or cancelling. */
  readonly onDone: () => void;
}

/** Edits a message in place. The text survives unmounting. Load it with `lazyPart`. */
export function MessageEditor({ message, onDone }: MessageEditorProps) {
  const field = useRef<HTMLTextAreaElement>(null);
  const edit = useEdit(message, onDone);
  useEffect(() => field.current?.focus({ preventScroll: true }), []);
  const onKey = ({ key }: FieldKey) => {
    if (key === "Escape") edit.close();
    return key === "Escape";
  };
  return (
    <div className="message-editor">
      <TextField
        field={field}
        roomId={message.roomId}
        value={edit.text}
        readOnly={edit.isBusy}
        aria-label={t("composer.editLabel")}
        onChange={({ target }) => edit.change(target.value)}
        onKey={onKey}
        onEnter={edit.save}
        onHugeText={edit.refuse}
      />
      <Status text={edit.isStale ? t("composer.editedElsewhere", { now: wordsOf(message) }) : ""} />
      <Alert text={edit.problem} />
      <div className="row-buttons">
        <small className="for-keyboards spacer">
          {rich("composer.editingKeys", { enter: <kbd>Enter</kbd>, escape: <kbd>Escape</kbd> })}
        </small>
        <Button label={t("app.cancel")} onClick={edit.close} />
        <PrimaryButton label={t("composer.save")} disabled={!edit.canSave} onClick={edit.save} />
      </div>
    </div>
  );
}

function useEdit(message: Message, onDone: () => void) {
  const { client, subjects } = useChat();
  const { roomId, seq, body: saved, version } = message;
  const [edit, setEdit] = useState(() => subjects.editOf(message) ?? { body: saved, version });
  const [refusal, setRefusal] = useState("");
  const { run, isBusy, problem: failure, dismiss } = useAction();
  const isOpen = useRef(true);
  const text = edit.body;
  const tooLong = tooLongText(text, LIMITS.bodyBytesMax);
  const canSave = !isBusy && tooLong === "" && text.trim() !== "";
  const change = (body: string) => {
    setRefusal("");
    dismiss();
    setEdit({ ...edit, body });
    subjects.setEdit(message, { ...edit, body });
  };
  const close = () => {
    // A save that finishes after Cancel must not close the next edit.
    if (!isOpen.current) return;
    isOpen.current = false;
    subjects.setEdit(message, undefined);
    onDone();
  };
  const store = async () => {
    if (text !== saved) {
      const body = await withEmoji(text.trimEnd());
      await client.call("edit", { roomId, seq, body, expectedVersion: version });
    }
    close();
  };
  const save = () => canSave && run(store);
  const refuse = (huge: string) => setRefusal(tooLongText(huge, LIMITS.bodyBytesMax));
  const isStale = !isBusy && !message.deleted && version !== edit.version && text !== saved;
  const problem = tooLong || refusal || failure;
  return { text, problem, isBusy, isStale, canSave, change, close, save, refuse };
}
