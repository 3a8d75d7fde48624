import { createContext, type ReactNode, useContext } from "react";
import type { DialogName } from "../core/shell/dialogs.tsx";
import type { Closable } from "./modal.tsx";

/** One of the shell's dialogs, or any other, which then closes if the room is removed. */
export type Dialog = DialogName | ((props: Closable) => ReactNode);

/** `text` prefills the dialog's field. */
export type OpenDialog = (dialog: Dialog, text?: string) => void;

export const DialogContext = createContext<OpenDialog>(() => {});
export const useOpenDialog = (): OpenDialog => useContext(DialogContext);
