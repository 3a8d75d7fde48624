import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "room.membersHint": "Members and room settings",
  "room.readTopic": "Read more about this room",
  "room.about": "About this room",
  "room.groupMembers": "Members",
  "list.empty": "No messages yet. Say hello!",
  "list.emptyNotes": "Keep notes, links and files here. Only you can see them.",
  "list.invite": "Invite people",
  "members.change": "Room settings",
});
