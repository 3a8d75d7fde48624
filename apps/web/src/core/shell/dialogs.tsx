import type { Room } from "@parley/client/browser";
import { type FC, useCallback, useState } from "react";
import { DialogBoundary } from "../../ui/boundary.tsx";
import type { DialogOptions, DialogProps, OpenDialog } from "../../ui/open-dialog.ts";

interface Shown extends DialogOptions {
  readonly Dialog: FC<DialogProps>;
  /** Differs from one dialog to the next, so that a broken one does not hide its successor. */
  readonly key: number;
}

/** One dialog is open at a time. */
export function useDialogs(room: Room | undefined, onSignOut: () => void) {
  const [shown, setShown] = useState<Shown>();
  const open = useCallback<OpenDialog>((Dialog, options) => {
    const keyAfter = (now?: Shown) => (now?.key ?? 0) + (now?.Dialog === Dialog ? 0 : 1);
    setShown((now) => ({ ...options, Dialog, key: keyAfter(now) }));
  }, []);
  const closeOfRoom = () => setShown((now) => (now?.isOfRoom ? undefined : now));
  if (shown === undefined) return { open, closeOfRoom };
  const { Dialog, key, text = "" } = shown;
  // A dialog whose request finishes late must not close its successor.
  const onClose = () => setShown((now) => (now?.Dialog === Dialog ? undefined : now));
  const element = (
    <DialogBoundary key={key} onClose={onClose}>
      <Dialog room={room} text={text} onClose={onClose} onSignOut={onSignOut} />
    </DialogBoundary>
  );
  return { open, closeOfRoom, element };
}
