import { lazyPart } from "../common/lazy.tsx";

export const PickEmoji = lazyPart(async () => (await import("./emoji-dialog.tsx")).EmojiDialog);
