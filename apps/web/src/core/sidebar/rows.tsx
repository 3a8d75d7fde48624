// The rows of one list of rooms, and the one menu that they share.
import type { Room } from "@parley/client/browser";
import { useCallback, useState } from "react";
import { type Run, useIsPhone } from "../../ui/hooks.ts";
import { lazyPart } from "../../ui/lazy.tsx";
import { RoomLink, type RoomLinkProps } from "./room-link.tsx";

const RowMenu = lazyPart(async () => (await import("./menus.tsx")).RowMenu);

/** The browser lays out only the groups that are visible. */
const GROUP_SIZE = 32;

interface RowsProps extends Pick<RoomLinkProps, "hasWords" | "onMenu"> {
  readonly rooms: readonly Room[];
  readonly openRoomId: number;
}

export function Rows({ rooms, openRoomId, ...rest }: RowsProps) {
  const isPhone = useIsPhone();
  const rowRem = rest.hasWords ? 3.5 : isPhone ? 2.75 : 2;
  const groups = Array.from({ length: Math.ceil(rooms.length / GROUP_SIZE) }, (_, at) =>
    rooms.slice(at * GROUP_SIZE, (at + 1) * GROUP_SIZE),
  );
  return (
    // biome-ignore lint/a11y/useSemanticElements: a <ul> holds nothing but items
    <div role="list">
      {groups.map((group, at) => (
        <div
          // biome-ignore lint/suspicious/noArrayIndexKey: groups are positional
          key={at}
          role="none"
          className="room-group"
          style={{ containIntrinsicBlockSize: `auto ${rowRem * group.length}rem` }}
        >
          {group.map((room) => (
            <RoomLink key={room.id} room={room} isOpen={room.id === openRoomId} {...rest} />
          ))}
        </div>
      ))}
    </div>
  );
}

export function useRowMenu(run: Run) {
  const [asked, setAsked] = useState<{ roomId: number; anchor: Element }>();
  const open = useCallback((roomId: number, anchor: Element) => setAsked({ roomId, anchor }), []);
  const popup = asked && <RowMenu {...asked} run={run} onClose={() => setAsked(undefined)} />;
  return { open, popup, isOpen: asked !== undefined };
}
