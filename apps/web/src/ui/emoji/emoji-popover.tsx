import { lazyPart } from "../lazy.tsx";

/** The picker, open while mounted. Takes `label`, `anchor`, `onPick` and `onClose`. */
export const EmojiPopover = lazyPart(async () => (await import("./emoji-picker.tsx")).Picker);
