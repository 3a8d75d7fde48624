import { Content, List, Root, Trigger } from "@radix-ui/react-tabs";
import type { ReactNode } from "react";
import { direction } from "../text/locale.ts";

interface TabsProps {
  readonly tabs: readonly (readonly [label: string, content: ReactNode] | false)[];
  /** The label of the tab to start on. */
  readonly initial: string;
}

export function Tabs({ tabs, initial }: TabsProps) {
  const shown = tabs.filter((tab) => tab !== false);
  return (
    <Root className="tabs" defaultValue={encodeURI(initial)} dir={direction}>
      <List>
        {shown.map(([label]) => (
          // Values end up in ids, which can't contain spaces.
          <Trigger key={label} value={encodeURI(label)}>
            {label}
          </Trigger>
        ))}
      </List>
      {shown.map(([label, content]) => (
        <Content key={label} value={encodeURI(label)} tabIndex={-1}>
          {content}
        </Content>
      ))}
    </Root>
  );
}
