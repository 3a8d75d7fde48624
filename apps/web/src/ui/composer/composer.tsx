import { type KeyboardEvent, type SyntheticEvent, useImperativeHandle, useState } from "react";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { isDirect, roomName } from "../common/format.ts";
import { IconButton } from "../common/icon.tsx";
import { isComposing } from "../common/keyboard.ts";
import { PickEmoji } from "../emoji/pick-emoji.ts";
import { isCodeOpen } from "../markdown/markdown.tsx";
import { useCompletion } from "./completion.tsx";
import { useDraft } from "./draft.ts";
import { useDroppedFiles } from "./drops.ts";
import { Notices } from "./notices.tsx";
import { useSubmit } from "./sending.ts";
import { useSetAside } from "./set-aside.tsx";
import { AttachButton, UploadList } from "./upload-list.tsx";
import type { Writing } from "./writing.ts";

interface ComposerProps {
  readonly writing: Writing;
  /** Called for ↑ in an empty field. */
  readonly onEditLast?: () => void;
}

export function Composer({ writing: given, onEditLast = given.acts.editLast }: ComposerProps) {
  const writing = { ...given, acts: { ...given.acts, editLast: onEditLast } };
  const { room, threadRootSeq, editing } = writing;
  const chat = useChat();
  const draft = useDraft(writing);
  const { submit, canSubmit, isMuted } = useSubmit(writing, draft);
  const completion = useCompletion(room.id, draft);
  const aside = useSetAside(room.id, threadRootSeq);
  const [isPicking, setIsPicking] = useState(false);
  useImperativeHandle(writing.field, () => draft.field.current as HTMLTextAreaElement);
  useDroppedFiles(draft.field, draft.attach);
  const name = `${isDirect(room) ? "" : "#"}${roomName(room, chat.accountId)}`;
  const label = threadRootSeq > 0 ? t("composer.thread") : t("composer.label", { name });
  const onSubmit = (event: SyntheticEvent) => {
    event.preventDefault();
    void submit();
  };
  return (
    <form className="composer" onSubmit={onSubmit}>
      <Notices writing={writing} draft={draft} isMuted={isMuted} />
      {aside.notice}
      {completion.popup}
      {!editing && <UploadList uploads={draft.uploads} />}
      <div className="field">
        {!editing && <AttachButton onFiles={draft.attach} />}
        <textarea
          ref={draft.field}
          rows={1}
          // Detecting the direction of very many lines takes browsers minutes.
          dir={draft.tooLong === "" ? "auto" : undefined}
          value={draft.text}
          aria-label={editing ? t("composer.editLabel") : label}
          placeholder={label}
          aria-autocomplete="list"
          {...completion.aria}
          onChange={({ target }) => {
            draft.change(target.value);
            draft.setCursor(target.selectionStart);
            completion.reset();
            if (!editing && !isMuted && target.value.trim() !== "") chat.typing(room.id);
          }}
          onKeyDown={(event) => {
            if (completion.onKey(event) || onKey(event, writing, submit)) event.preventDefault();
          }}
          onPaste={(event) => {
            if (event.clipboardData.files.length === 0) return aside.onPaste(event);
            event.preventDefault();
            draft.attach(event.clipboardData.files);
          }}
          onDrop={(event) => event.dataTransfer.files.length === 0 && aside.onDrop(event)}
        />
        <IconButton icon="emoji" label={t("composer.emoji")} onClick={() => setIsPicking(true)} />
        <IconButton
          icon={editing ? "check" : "send"}
          label={t(editing ? "composer.save" : "composer.send")}
          className="primary"
          type="submit"
          disabled={!canSubmit}
        />
      </div>
      {isPicking && (
        <PickEmoji
          title={t("composer.pick")}
          onPick={draft.insert}
          onClose={() => setIsPicking(false)}
        />
      )}
    </form>
  );
}

type FieldKey = KeyboardEvent<HTMLTextAreaElement>;

/** Returns whether it used the key. */
function onKey(event: FieldKey, { editing, replying, acts }: Writing, submit: () => void): boolean {
  const { key, altKey, currentTarget: field } = event;
  if (isSendKey(event)) submit();
  else if (key === "Escape" && (editing || replying)) acts.cancel();
  else if (key === "ArrowUp" && !altKey && !editing && field.value === "") acts.editLast();
  else return false;
  return true;
}

function isSendKey(event: FieldKey): boolean {
  if (event.key !== "Enter" || event.shiftKey || isComposing(event)) return false;
  if (event.ctrlKey || event.metaKey) return true;
  const { value, selectionStart } = event.currentTarget;
  // Enter breaks the line in code, and on touch keyboards, which have no Shift Enter.
  return !matchMedia("(pointer: coarse)").matches && !isCodeOpen(value.slice(0, selectionStart));
}
