// The list that stands beside the conversation: hits, saved messages or pins. It is no part of the
// address, so it stays while one goes from room to room.
import { type Message, ObservableValue, type Room } from "@parley/client/browser";
import type { FC } from "react";
import { goToMessage } from "./route.ts";

export interface ListPanelProps {
  /** The open room. */
  readonly room: Room | undefined;
  /** Prefills the panel's field. */
  readonly text: string;
}

interface OpenPanel {
  readonly View: FC<ListPanelProps>;
  readonly text: string;
  /** Differs from one opening to the next. */
  readonly key: number;
  /** Set while the panel has made way for a message: its room, and the address to come back at. */
  readonly behind?: { readonly roomId: number; readonly path: string } | undefined;
}

export const openPanel = new ObservableValue<OpenPanel | undefined>(undefined);
let openings = 0;

export function showPanel(View: FC<ListPanelProps>, text = ""): void {
  openPanel.set({ View, text, key: ++openings });
}

export function closePanel(): void {
  openPanel.set(undefined);
}

/** Whether a panel covers the room. It matches the style sheets' breakpoint. */
export function isNarrow(): boolean {
  return matchMedia("(width<=64em)").matches;
}

export function setBehind(behind: OpenPanel["behind"]): void {
  const now = openPanel.getSnapshot();
  openPanel.set(now && { ...now, behind });
}

/** Shows a listed message. If the panel covers the room, it makes way until Back is pressed. */
export function showFromPanel(message: Pick<Message, "roomId" | "seq" | "threadRootSeq">): void {
  if (isNarrow()) setBehind({ roomId: message.roomId, path: location.pathname + location.search });
  goToMessage(message);
}
