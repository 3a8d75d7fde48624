import * as RadixMenu from "@radix-ui/react-dropdown-menu";
import { createContext, useContext } from "react";
import { Icon } from "./icon.tsx";
import type { MenuItem } from "./menu.tsx";

/** Closes the menu around an entry. */
export const CloseContext = createContext(() => {});

/** An item of the menu around it. It needs Radix, so the first screen must not import it. */
export function MenuEntry({ label, icon, isDanger, isChecked, startsGroup, onSelect }: MenuItem) {
  const close = useContext(CloseContext);
  const choice = isChecked !== undefined && { role: "menuitemradio", "aria-checked": isChecked };
  const select = () => {
    close();
    onSelect();
  };
  return (
    <>
      {startsGroup && <RadixMenu.Separator />}
      <RadixMenu.Item className="menu-item" data-danger={isDanger} onSelect={select} {...choice}>
        {icon && <Icon name={icon} />}
        <span className="spacer">{label}</span>
        {isChecked && <Icon name="check" />}
      </RadixMenu.Item>
    </>
  );
}
