// Radix traps the focus, hides the page from screen readers and closes on Escape. Its overlay would
// inject a style sheet, which the content security policy forbids, so a scrim stands in.
import type { Room } from "@parley/client/browser";
import * as Dialog from "@radix-ui/react-dialog";
import { type KeyboardEvent, type ReactNode, useEffect } from "react";
import { t } from "../text/texts.ts";
import { IconButton } from "./icon.tsx";
import { isComposing } from "./keyboard.ts";
import { returnFocus } from "./regions.ts";
import { useCloseOnBack } from "./route.ts";

export interface Closable {
  readonly onClose: () => void;
}

export interface RoomDialogProps extends Closable {
  readonly room: Room;
}

interface ModalProps extends Closable {
  readonly title: string;
  readonly children: ReactNode;
  readonly className?: string;
  readonly role?: "alertdialog";
}

/** Open while mounted. */
export function Modal({ title, onClose, children, role, className = "" }: ModalProps) {
  useLayer(onClose);
  return (
    <Dialog.Root open onOpenChange={onClose}>
      <Dialog.Portal>
        <div className="modal-layer">
          <div className="scrim" aria-hidden="true" onClick={onClose} />
          <Dialog.Content
            className={`modal ${className}`}
            role={role ?? "dialog"}
            aria-modal
            onOpenAutoFocus={focusFirst}
            onInteractOutside={(event) => event.preventDefault()}
          >
            <header>
              <Dialog.Title>{title}</Dialog.Title>
              <IconButton icon="close" label={t("app.close")} onClick={onClose} />
            </header>
            {children}
          </Dialog.Content>
        </div>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

/** Closes on Back, and gives the focus back. Radix would return it only to a trigger of its own. */
export function useLayer(onClose: () => void): void {
  useCloseOnBack(onClose);
  useEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    return () => {
      // After a dialog from the field's menu, such as "Send later", people go on writing.
      const field =
        opener?.matches(".composer-menu") &&
        opener.closest("form")?.querySelector<HTMLElement>("[data-field]");
      returnFocus(field || opener);
    };
  }, []);
}

/** Prefers `[data-first-focus]` to Radix's choice. */
export function focusFirst(event: Event): void {
  const first = (event.target as Element).querySelector<HTMLElement>("[data-first-focus]");
  if (first) event.preventDefault();
  first?.focus();
}

export function isDialogOpen(): boolean {
  return document.querySelector(".modal, .popup") !== null;
}

/** An Escape that no field, input method, dialog or popup has a use for. */
export function isFreeEscape(event: KeyboardEvent | globalThis.KeyboardEvent): boolean {
  const { key, defaultPrevented } = event;
  return key === "Escape" && !defaultPrevented && !isComposing(event) && !isDialogOpen();
}
