import type { Room } from "@parley/client/browser";
import { useEffect } from "react";
import { DialogBoundary } from "../../ui/boundary.tsx";
import { useStore } from "../../ui/hooks.ts";
import { closePanel, openPanel } from "../../ui/open-panel.ts";

/** Draws the list that `showPanel` has opened. It must be a child of `<main>`. */
export function PanelBeside({ room }: { readonly room: Room | undefined }) {
  const shown = useStore(openPanel);
  // The next person to sign in must not see it.
  useEffect(() => closePanel, []);
  if (shown === undefined) return null;
  return (
    <DialogBoundary key={shown.key} onClose={closePanel}>
      <shown.View room={room} text={shown.text} />
    </DialogBoundary>
  );
}
