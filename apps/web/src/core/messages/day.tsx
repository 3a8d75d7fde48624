import { dayName } from "../../ui/format.ts";
import { Icon } from "../../ui/icon.tsx";
import { MenuPopup, useMenu } from "../../ui/menu.tsx";
import { Added, useAdded } from "../additions.tsx";
import type { ListPlace } from "../feature.ts";

interface DayProps extends ListPlace {
  readonly atMs: number;
  /** By the servers' clock. */
  readonly nowMs: number;
}

/** The name of a day. In a room it opens a menu, if features have added to that. */
export function Day({ room, threadRootSeq, atMs, nowMs }: DayProps) {
  const { button, popup } = useMenu();
  const hasMenu = useAdded("dayMenu").length > 0 && threadRootSeq === 0;
  const name = dayName(atMs, nowMs);
  if (!hasMenu) return <span className="day-name">{name}</span>;
  const entries = <Added key="added" to="dayMenu" room={room} atMs={atMs} />;
  return (
    <>
      <button type="button" className="day-name" {...button}>
        {name}
        <Icon name="chevronDown" />
      </button>
      {popup && <MenuPopup label={name} align="start" items={[entries]} {...popup} />}
    </>
  );
}
