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
  // By position, because labels change with the language.
  const shown = tabs.flatMap((tab, at) =>
    tab ? { id: `${at}`, label: tab[0], content: tab[1] } : [],
  );
  const first = shown.find(({ label }) => label === initial)?.id ?? "0";
  const [visited, setVisited] = useState([first]);
  // A tab may go away, as when a role is lost.
  const open = visited.findLast((one) => shown.some(({ id }) => id === one)) ?? first;
  const visit = (id: string) => setVisited([...visited.filter((one) => one !== id), id]);
  return (
    <Root className="tabs" value={open} onValueChange={visit} dir={locale.direction}>
      <List>
        {shown.map(({ id, label }) => (
          <Trigger key={id} value={id}>
            {label}
          </Trigger>
        ))}
      </List>
      {shown.map(({ id, content }) => (
        <Content key={id} value={id} tabIndex={-1} forceMount hidden={id !== open}>
          <Activity mode={id === open ? "visible" : "hidden"}>
            {visited.includes(id) && content}
          </Activity>
        </Content>
      ))}
    </Root>
  );
}
