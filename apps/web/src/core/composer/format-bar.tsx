import { type KeyboardEvent, type MouseEvent, useState } from "react";
import { isAppleDevice, keyNames } from "../../text/keys.ts";
import { locale } from "../../text/locale.ts";
import { IconButton } from "../../ui/icon.tsx";
import { isPressed } from "../../ui/keyboard.ts";
import { edit } from "./edits.ts";
import type { FieldKey, FieldRef } from "./field.ts";
import { FORMATS, removeEmptyFormat } from "./formats.ts";
import { t } from "./texts.ts";

const BUTTONS = [
  ["bold", "format.bold", "Ctrl B"],
  ["italic", "format.italic", "Ctrl I"],
  ["strike", "format.strike", "Ctrl Shift X"],
  ["link", "format.link", "Ctrl K"],
  ["list", "format.list"],
  ["numberedList", "format.numberedList"],
  ["quote", "format.quote"],
  ["code", "format.code"],
] as const;

/** Keeps the selection visible and a phone's keyboard open. */
export const keepFocus = (event: MouseEvent) => event.preventDefault();

/** Returns whether it used the key. */
export function onFormatKey(event: FieldKey): boolean {
  const field = event.currentTarget;
  if (event.key === "Backspace") return edit(field, removeEmptyFormat);
  // On a Mac, Ctrl B moves the cursor.
  if (!(isAppleDevice ? event.metaKey : event.ctrlKey)) return false;
  const [name] = BUTTONS.find(([, , keys]) => keys && isPressed(event, keys)) ?? [];
  const opensSwitcher = name === "link" && field.selectionStart === field.selectionEnd;
  return name !== undefined && !opensSwitcher && edit(field, FORMATS[name]);
}

/** One tab stop. In a narrow field it hides behind a button. */
export function FormatBar({ field }: { readonly field: FieldRef }) {
  const [isOpen, setIsOpen] = useState(false);
  const [current, setCurrent] = useState(0);
  const onKeyDown = ({ key, currentTarget }: KeyboardEvent) => {
    if (key !== "ArrowLeft" && key !== "ArrowRight") return;
    const step = (key === "ArrowRight") === (locale.direction === "ltr") ? 1 : -1;
    [...currentTarget.querySelectorAll("button")].at((current + step) % BUTTONS.length)?.focus();
  };
  return (
    <>
      <button
        type="button"
        className="icon-button format-toggle"
        aria-label={t("format.bar")}
        aria-expanded={isOpen}
        onMouseDown={keepFocus}
        onClick={() => setIsOpen(!isOpen)}
      />
      <div className="format-bar" role="toolbar" aria-label={t("format.bar")} onKeyDown={onKeyDown}>
        {BUTTONS.map(([name, label, keys], at) => (
          <IconButton
            key={name}
            icon={name}
            label={t(label)}
            title={keys ? t("format.keys", { name: t(label), keys: keyNames(keys) }) : t(label)}
            tabIndex={at === current ? 0 : -1}
            onFocus={() => setCurrent(at)}
            onMouseDown={keepFocus}
            onClick={() => edit(field.current, FORMATS[name])}
          />
        ))}
      </div>
    </>
  );
}
