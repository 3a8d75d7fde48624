import type { Room } from "@parley/client/browser";
import { type FC, useCallback, useState } from "react";
import { DialogBoundary } from "../common/boundary.tsx";
import { lazyPart } from "../common/lazy.tsx";
import type { Closable } from "../common/modal.tsx";
import type { Dialog, OpenDialog } from "../common/open-dialog.ts";
import { QuickSwitcher } from "../search/quick-switcher.tsx";

const Cluster = lazyPart(async () => (await import("../cluster/cluster-dialog.tsx")).ClusterDialog);
const Pins = lazyPart(async () => (await import("../messages/pins-dialog.tsx")).PinsDialog);
const Search = lazyPart(async () => (await import("../search/search-dialog.tsx")).SearchDialog);

export interface DialogProps extends Closable {
  readonly room: Room | undefined;
  readonly text: string;
  readonly onSignOut: () => void;
}

export type DialogName = keyof typeof DIALOGS;

const DIALOGS = {
  switcher: QuickSwitcher,
  cluster: Cluster,
  directory: lazyPart(async () => (await import("../rooms/directory.tsx")).Directory),
  "new-room": lazyPart(async () => (await import("../rooms/room-form.tsx")).NewRoom),
  "new-message": lazyPart(async () => (await import("../people/new-message.tsx")).NewMessage),
  status: lazyPart(async () => (await import("../people/status-dialog.tsx")).StatusDialog),
  saved: lazyPart(async () => (await import("../messages/saved-dialog.tsx")).SavedDialog),
  shortcuts: lazyPart(async () => (await import("./shortcuts.tsx")).Shortcuts),
  settings: lazyPart(async () => (await import("../settings/settings-dialog.tsx")).SettingsDialog),
  "sign-out": lazyPart(async () => (await import("../sign-in/sign-out.tsx")).SignOut),
  pins: ({ room, onClose }: DialogProps) => room && <Pins room={room} onClose={onClose} />,
  search: (props: DialogProps) => <Search {...props} room={undefined} />,
  "search-here": Search,
};

function isOfRoom(dialog: Dialog): boolean {
  return typeof dialog !== "string" || ["pins", "search-here"].includes(dialog);
}

/** One dialog is open at a time. */
export function useDialogs(room: Room | undefined, onSignOut: () => void) {
  const [shown, setShown] = useState<{ dialog: Dialog; text: string }>();
  const open = useCallback<OpenDialog>((dialog, text = "") => setShown({ dialog, text }), []);
  const closeOfRoom = () => setShown((now) => (now && isOfRoom(now.dialog) ? undefined : now));
  if (shown === undefined) return { open, closeOfRoom };
  const { dialog, text } = shown;
  // A dialog whose request finishes late must not close its successor.
  const onClose = () => setShown((now) => (now?.dialog === dialog ? undefined : now));
  const Shown: FC<DialogProps> = typeof dialog === "string" ? DIALOGS[dialog] : dialog;
  const element = (
    <DialogBoundary key={typeof dialog === "string" ? dialog : ""} onClose={onClose}>
      <Shown room={room} text={text} onClose={onClose} onSignOut={onSignOut} />
    </DialogBoundary>
  );
  return { open, closeOfRoom, element };
}
