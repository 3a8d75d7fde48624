import type { FC } from "react";
import { Icon, type IconName } from "./icon.tsx";
import { type DialogProps, useOpenDialog } from "./open-dialog.ts";

interface SidebarEntryProps {
  readonly icon: IconName;
  readonly label: string;
  readonly dialog: FC<DialogProps>;
}

export function SidebarEntry({ icon, label, dialog }: SidebarEntryProps) {
  const open = useOpenDialog();
  return (
    <button type="button" className="switch" onClick={() => open(dialog)}>
      <Icon name={icon} /> <span>{label}</span>
    </button>
  );
}
