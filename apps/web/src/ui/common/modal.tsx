// A native dialog, which traps and restores the focus and closes on Escape.
import type { Room } from "@parley/client/browser";
import { type ReactNode, useId, useLayoutEffect, useRef } from "react";
import { t } from "../../text/t.ts";
import { IconButton } from "./icon.tsx";
import { isComposing } from "./keyboard.ts";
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

export function Modal({ title, onClose, children, role, className = "" }: ModalProps) {
  const ref = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  useCloseOnBack(onClose);
  // It must close before it leaves the DOM, or the focus is not restored.
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>("[data-first-focus]")?.focus();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={ref}
      className={`modal ${className}`}
      aria-labelledby={titleId}
      role={role}
      onKeyDown={(event) => event.key === "Escape" && isComposing(event) && event.preventDefault()}
      // File pickers and inner dialogs send this event too.
      onCancel={(event) => event.target === ref.current && onClose()}
      onClick={(event) => event.target === ref.current && onClose()}
    >
      <div className="inside">
        <header>
          <h2 id={titleId}>{title}</h2>
          <IconButton icon="close" label={t("app.close")} onClick={onClose} />
        </header>
        {children}
      </div>
    </dialog>
  );
}

export function isDialogOpen(): boolean {
  return document.querySelector("dialog[open], .popup") !== null;
}
