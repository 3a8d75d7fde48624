import type { Message } from "@parley/client/browser";
import { type KeyboardEvent, useEffect, useRef, useState } from "react";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { useAction } from "../common/hooks.ts";
import { isComposing } from "../common/keyboard.ts";
import { Alert, Button, PrimaryButton } from "../common/parts.tsx";

interface MessageEditorProps {
  readonly message: Message;
  /** Called after saving or cancelling. */
  readonly onDone: () => void;
}

/** Edits a message in place. The text survives unmounting. Load it with `lazyPart`. */
export function MessageEditor({ message, onDone }: MessageEditorProps) {
  const { client, subjects } = useChat();
  const { roomId, seq, body, version } = message;
  const [edit, setEdit] = useState(() => subjects.editOf(message) ?? { body, version });
  const { run, problem } = useAction();
  const field = useRef<HTMLTextAreaElement>(null);
  useEffect(() => field.current?.focus(), []);
  const close = () => {
    subjects.setEdit(message, undefined);
    onDone();
  };
  const request = { roomId, seq, body: edit.body, expectedVersion: edit.version };
  const save = () => run(() => client.call("edit", request).then(close));
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event) || event.shiftKey || !["Enter", "Escape"].includes(event.key)) return;
    event.preventDefault();
    void (event.key === "Enter" ? save() : close());
  };
  return (
    <div className="editor">
      <textarea
        ref={field}
        aria-label={t("composer.editLabel")}
        value={edit.body}
        onKeyDown={onKeyDown}
        onChange={({ target }) => {
          setEdit({ ...edit, body: target.value });
          subjects.setEdit(message, { ...edit, body: target.value });
        }}
      />
      <Alert text={problem} />
      <Button label={t("app.cancel")} onClick={close} />
      <PrimaryButton label={t("composer.save")} onClick={save} />
    </div>
  );
}
