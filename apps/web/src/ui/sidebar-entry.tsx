import type { ReactNode } from "react";
import { Icon, type IconName } from "./icon.tsx";
import { linkToView, useRoute, type ViewName } from "./route.ts";

interface SidebarEntryProps {
  readonly icon: IconName;
  readonly label: string;
  readonly onClick: () => void;
}

export function SidebarEntry({ icon, label, onClick }: SidebarEntryProps) {
  return (
    <button type="button" className="switch" onClick={onClick}>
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
