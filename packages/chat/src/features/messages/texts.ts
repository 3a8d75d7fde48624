// What the features of this subject say to people, by id.
import { declareTexts } from "@parley/protocol";

export const { english, texts } = declareTexts({
  emojiName: "An emoji's name has small letters, digits, _, + and -, in 1 to {count} bytes.",
  manyEmoji: "There can be {count} custom emoji. Remove one first.",
  replyGone: "The message you're replying to doesn't exist.",
  announcementsOnly: "Only admins can post in this room. You can reply in threads.",
});
