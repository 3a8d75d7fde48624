// Plain HTTP has no clipboard API. Copying then falls back to `execCommand`, and finally to
// selecting the text.
import { useState } from "react";
import { keyNames } from "../text/keys.ts";
import { t } from "../text/texts.ts";
import { Button } from "./parts.tsx";
import { toast } from "./toast.tsx";

interface CopyButtonProps {
  /** A function is called at the click. */
  readonly text: string | (() => string);
  readonly label: string;
  readonly className?: string;
  /** Finds the element to select if copying fails. */
  readonly shownIn?: (button: HTMLElement) => Element | null | undefined;
}

/** For a menu's item, which is gone by the time there is something to say. */
export async function copyAndTell(text: string): Promise<void> {
  toast({ text: t((await isCopied(text)) ? "copy.done" : "copy.failed") });
}

export function CopyButton({ text, label, className, shownIn }: CopyButtonProps) {
  const [said, setSaid] = useState("");
  const copy = async (button: HTMLElement) => {
    if (await isCopied(typeof text === "string" ? text : text())) return setSaid(t("copy.done"));
    const shown = shownIn?.(button);
    if (shown) select(shown);
    setSaid(shown ? t("copy.selected", { keys: keyNames("Ctrl C") }) : t("copy.failed"));
  };
  return (
    <>
      <Button
        label={label}
        className={className}
        onClick={({ currentTarget }) => void copy(currentTarget)}
      />
      {said !== "" && <span role="status">{said}</span>}
    </>
  );
}

export async function isCopied(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // The clipboard is missing or blocked.
    return isCopiedByEvent(text);
  }
}

/** Needs no selection, and so no layout. */
function isCopiedByEvent(text: string): boolean {
  const listening = new AbortController();
  const { signal } = listening;
  document.addEventListener("beforecopy", (event) => event.preventDefault(), { signal });
  const onCopy = (event: ClipboardEvent) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", onCopy, { signal });
  const isDone = document.execCommand("copy");
  listening.abort();
  return isDone;
}

function select(shown: Element): void {
  if (shown instanceof HTMLTextAreaElement) {
    shown.focus();
    shown.select();
  } else getSelection()?.selectAllChildren(shown);
}
