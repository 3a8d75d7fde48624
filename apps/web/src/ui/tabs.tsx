import { Content, List, Root, Trigger } from "@radix-ui/react-tabs";
import { Activity, type ReactNode, useState } from "react";
import { locale } from "../text/locale.ts";

interface TabsProps {
  readonly tabs: readonly (readonly [label: string, content: ReactNode] | false)[];
  /** The label of the tab to start on. */
  readonly initial: string;
}

/** A tab that was visited keeps its state, such as typed text or a link that is shown only once. */
export function Tabs({ tabs, initial }: TabsProps) {
  const shown = tabs.filter((tab) => tab !== false);
  const [visited, setVisited] = useState([initial]);
  // A tab may go away, as when a role is lost.
  const open = visited.findLast((one) => shown.some(([label]) => label === one)) ?? initial;
  const visit = (label: string) => setVisited([...visited.filter((one) => one !== label), label]);
  return (
    <Root
      className="tabs"
      value={encodeURI(open)}
      onValueChange={(value) => visit(decodeURI(value))}
      dir={locale.direction}
    >
      <List>
        {shown.map(([label]) => (
          // Values end up in ids, which can't contain spaces.
          <Trigger key={label} value={encodeURI(label)}>
            {label}
          </Trigger>
        ))}
      </List>
      {shown.map(([label, content]) => (
        <Content
          key={label}
          value={encodeURI(label)}
          tabIndex={-1}
          forceMount
          hidden={label !== open}
        >
          <Activity mode={label === open ? "visible" : "hidden"}>
            {visited.includes(label) && content}
          </Activity>
        </Content>
      ))}
    </Root>
  );
}
