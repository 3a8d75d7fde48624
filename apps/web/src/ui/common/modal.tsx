// A dialog of the browser's own: it keeps the focus inside, gives it back, and closes with Escape.
import type { Room } from "@parley/client/browser";
import { type ReactNode, useId, useLayoutEffect, useRef } from "react";
import { t } from "../../text/t.ts";
import { IconButton } from "./icon.tsx";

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
}

export function Modal({ title, onClose, children, className = "" }: ModalProps) {
  const ref = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  // In layout effects: once it is out of the page, closing it would give the focus to nobody.
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>("[data-first-focus]")?.focus();
    return () => dialog?.close();
  }, []);
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: Escape is the dialog's own; the click is for the backdrop
    <dialog
      ref={ref}
      className={`modal ${className}`}
      aria-labelledby={titleId}
      onCancel={onClose}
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
  return document.querySelector("dialog[open]") !== null;
}
