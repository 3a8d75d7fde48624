// The page shows one dialog at a time. Anyone can open one, and the shell draws it.

import type { Room } from "@parley/client/browser";
import { createContext, type FC, useContext } from "react";
import type { Closable } from "./modal.tsx";

export interface DialogProps extends Closable {
  /** The open room. */
  readonly room: Room | undefined;
  readonly text: string;
  readonly onSignOut: () => void;
}

export interface DialogOptions {
  /** Prefills the dialog's field. */
  readonly text?: string;
  /** The dialog shows something of the open room, and closes if the user loses that room. */
  readonly isOfRoom?: boolean;
}

export type OpenDialog = (dialog: FC<DialogProps>, options?: DialogOptions) => void;

export const DialogContext = createContext<OpenDialog>(() => {});

export const useOpenDialog = (): OpenDialog => useContext(DialogContext);
