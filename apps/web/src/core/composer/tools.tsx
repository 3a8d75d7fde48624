// Everything that helps with typing. It listens to the field, so a plain key renders none of it.

import { LIMITS } from "@parley/client/browser";
import { isCodeOpen } from "@parley/protocol/text";
import { type Ref, useEffect, useImperativeHandle, useRef, useState } from "react";
import { EmojiPopover } from "../../ui/emoji/emoji-popover.tsx";
import { withEmoji } from "../../ui/emoji/with-emoji.ts";
import { IconButton } from "../../ui/icon.tsx";
import { memo } from "../../ui/in-language.tsx";
import { isPressed } from "../../ui/keyboard.ts";
import { tableOf } from "./cells.ts";
import { useCompletion } from "./completion.tsx";
import { asBlock, type Change, edit, type Selected } from "./edits.ts";
import type { Field, FieldRef } from "./field.ts";
import { FormatBar, onFormatKey } from "./format-bar.tsx";
import { continueList } from "./formats.ts";
import { linkOf, markdownOf } from "./pasted-html.ts";
import type { FieldHandlers } from "./text-field.tsx";
import { t } from "./texts.ts";

interface ToolsProps {
  readonly handlers: Ref<FieldHandlers>;
  readonly field: FieldRef;
  readonly roomId: number;
  readonly hasCommands: boolean;
}

export const Tools = memo(({ handlers, field, roomId, hasCommands }: ToolsProps) => {
  const completion = useCompletion(field, roomId, hasCommands);
  const [anchor, setAnchor] = useState<Element>();
  const isPlainPaste = useRef(false);
  useEffect(() => (field.current ? autoFormat(field.current) : undefined), [field]);
  useImperativeHandle(handlers, () => ({
    onKey: (event) => {
      isPlainPaste.current =
        isPressed(event, "Ctrl Shift V") || isPressed(event, "Ctrl Alt Shift V");
      return completion.onKey(event) || onFormatKey(event);
    },
    onPaste: (data) => !isPlainPaste.current && edit(field.current, (now) => pasted(now, data)),
  }));
  return (
    <>
      {completion.popup}
      <FormatBar field={field} />
      <IconButton
        icon="emoji"
        className="pick-emoji"
        label={t("composer.emoji")}
        aria-haspopup="dialog"
        onClick={({ currentTarget }) => setAnchor(currentTarget)}
      />
      {anchor && (
        <EmojiPopover
          label={t("composer.pick")}
          anchor={anchor}
          side="top"
          onPick={(insert) => edit(field.current, ({ from, to }) => ({ from, to, insert }))}
          onClose={() => setAnchor(undefined)}
        />
      )}
    </>
  );
});

/** Undefined if the plain text will do. */
function pasted(now: Selected, data: DataTransfer): Change | undefined {
  const { text, from, to } = now;
  if (isCodeOpen(text.slice(0, from))) return undefined;
  const [plain, html] = [data.getData("text/plain"), data.getData("text/html")];
  const isWords = /^(?!.*(?::\/\/|[[\]])).+$/.test(text.slice(from, to)) && text[from - 1] !== "(";
  if (isWords && /^https?:\/\/\S+$/.test(plain.trim()))
    return { from, to, insert: linkOf(text.slice(from, to), plain.trim()) };
  const table = tableOf(plain, html);
  // What is typed next must not end up in the last row.
  if (table !== undefined) return asBlock(now, table + (to === text.length ? "\n\n" : ""), 2);
  const insert = markdownOf(html);
  if (insert === undefined || insert.length > LIMITS.bodyBytesMax) return undefined;
  return insert.includes("\n") ? asBlock(now, insert, 1) : { from, to, insert };
}

/** Continues lists and replaces shortcodes. Returns how to stop it. */
function autoFormat(field: Field): () => void {
  let isComposing = false;
  const replaceShortcodes = async () => {
    const before = field.value.slice(0, field.selectionEnd);
    const after = await withEmoji(before);
    const isBusy = isComposing || field.hasAttribute("data-sending");
    if (after === before || isBusy || document.activeElement !== field) return;
    const start = before.indexOf(":");
    const shift = after.length - before.length - start;
    // The user may have typed on while the emoji loaded.
    edit(field, ({ text, from, to }) => {
      if (!text.startsWith(before) || from < before.length) return undefined;
      const select = [from + shift, to + shift] as const;
      return { from: start, to: before.length, insert: after.slice(start), select };
    });
  };
  // Touch keyboards send no usable key events.
  const onBeforeInput = (event: InputEvent) => {
    const { inputType, data } = event;
    isComposing = event.isComposing;
    if (inputType === "insertLineBreak" && edit(field, continueList)) event.preventDefault();
    if (inputType === "insertFromPaste" || data === ":") setTimeout(replaceShortcodes);
  };
  field.addEventListener("beforeinput", onBeforeInput);
  return () => field.removeEventListener("beforeinput", onBeforeInput);
}
