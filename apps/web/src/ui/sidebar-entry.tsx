import type { FC, ReactNode } from "react";
import { Icon, type IconName } from "./icon.tsx";
import { type DialogProps, useOpenDialog } from "./open-dialog.ts";
import { linkToView, useRoute, type ViewName } from "./route.ts";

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

interface ViewEntryProps {
  readonly icon: IconName;
  readonly label: string;
  readonly view: ViewName;
  /** A badge. */
  readonly children?: ReactNode;
}

/** Leads to one of the `views`. */
export function ViewEntry({ icon, label, view, children }: ViewEntryProps) {
  const isOpen = useRoute().view === view;
  return (
    <a className="switch" data-view={view} aria-current={isOpen && "page"} {...linkToView(view)}>
      <Icon name={icon} /> <span>{label}</span>
      {children}
    </a>
  );
}
