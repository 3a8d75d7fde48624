import type { Message } from "@parley/client/browser";
import { createContext, useContext } from "react";
import type { ListPlace } from "../feature.ts";

/** What a list of messages shows. Rows get few props, so their parts ask for this instead. */
export interface Listed extends ListPlace {
  /** Ascending. */
  readonly messages: readonly Message[];
  /** Whether the newest message is among them. */
  readonly atEnd: boolean;
  /** Says that a line stands after this message, so that the next one gets its header. */
  readonly endGroup: (seq: number) => void;
}

export const ListedContext = createContext<Listed | undefined>(undefined);

export function useListed(): Listed {
  const listed = useContext(ListedContext);
  if (listed === undefined) throw new Error("no list of messages above this component");
  return listed;
}
