import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t, rich } = catalogue({
  ...shared,
  "files.attach": "Attach files",
  "files.tooMany": "You can attach up to {most} files at a time.",
  "composer.label": "Message {name}",
  "composer.thread": "Reply in thread",
  "composer.short": "Message",
  "composer.threadShort": "Reply",
  "composer.answering": "Replying to {author}: {excerpt}",
  "composer.archived": "This room is archived.",
  "composer.announcements": "Only admins post here. You can reply in threads.",
  "composer.muted": "{why} Your draft is saved.",
  "composer.deactivated": "{name} is deactivated, and can't get messages.",
  "composer.peerDeleted": "This person deleted their account.",
  "composer.allGone": "No one else here can get messages.",
  "composer.answeringEarlier": "Replying to an earlier message.",
  "composer.send": "Send",
  "command.sendAnyway": "Send as message",
});
