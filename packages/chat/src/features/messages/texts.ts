// What the features of this subject say to people, by id.
import { declareTexts } from "@parley/protocol";

export const { english, texts } = declareTexts({
  emojiName: "An emoji's name has small letters, digits, _, + and -, in 1 to {count} bytes.",
  manyEmoji: "There can be {count} custom emoji. Remove one first.",
  badRepeat: "A repeating reminder needs a valid frequency, day and time.",
  manyRoomReminders: "A room can have {count} repeating reminders. Stop one first.",
  repeatZone: "The server doesn't know this time zone. Use a name such as Europe/Berlin.",
  replyGone: "The message you're replying to doesn't exist.",
  announcementsOnly: "Only admins can post in this room. You can reply in threads.",
});
