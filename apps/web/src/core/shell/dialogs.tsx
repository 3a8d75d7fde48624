import type { Room } from "@parley/client/browser";
import { type FC, useCallback, useState } from "react";
import { QuickSwitcher } from "../../features/switcher/quick-switcher.tsx";
import { DialogBoundary } from "../../ui/boundary.tsx";
import { lazyPart } from "../../ui/lazy.tsx";
import type { Closable } from "../../ui/modal.tsx";
import type { Dialog, OpenDialog } from "../../ui/open-dialog.ts";

const Cluster = lazyPart(
  async () => (await import("../../features/cluster/cluster-dialog.tsx")).ClusterDialog,
);
const Pins = lazyPart(async () => (await import("../../features/pins/pins-dialog.tsx")).PinsDialog);
const Search = lazyPart(
  async () => (await import("../../features/search/search-dialog.tsx")).SearchDialog,
);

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
  status: lazyPart(
    async () => (await import("../../features/status/status-dialog.tsx")).StatusDialog,
  ),
  saved: lazyPart(async () => (await import("../../features/saved/saved-dialog.tsx")).SavedDialog),
  shortcuts: lazyPart(
    async () => (await import("../../features/shortcuts/shortcuts-dialog.tsx")).Shortcuts,
  ),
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
