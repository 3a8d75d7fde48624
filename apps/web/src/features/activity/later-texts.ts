import { catalogue } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";

export const { english, t, rich } = catalogue({
  ...firstScreen,
  "activity.new": "New",
  "activity.newNotices": "New reactions and rooms",
  "activity.earlier": "Earlier",
  "activity.more": "Show more",
  "activity.empty": "Direct messages, mentions, replies and reactions will appear here.",
  "activity.noThreads": "Threads that you start, reply to or follow will appear here.",
  "activity.unreadWord": "unread",
  "activity.count": "{count} new",
  "activity.unreadRooms": {
    one: "{count} room has unread messages.",
    other: "{count} rooms have unread messages.",
  },

  "activity.direct": "Direct message",
  "activity.group": "Group with {room}",
  "activity.mention": "Mention in {room}",
  "activity.everybody": "Everyone mentioned in {room}",
  "activity.quote": "Reply to you in {room}",
  "activity.thread": "Thread in {room}",
  "activity.reaction": "Reaction in {room}",
  "activity.reacted": "{who} reacted {emoji} to {words}",
  "activity.reactedToo": {
    one: "{who} and {count} other reacted {emoji} to {words}",
    other: "{who} and {count} others reacted {emoji} to {words}",
  },
  "activity.added": "added you to this room",
  "activity.rootDeleted": "The first message was deleted",
  "activity.rootHidden": "Started before you joined",
  "activity.rootBlocked": "Started by someone you blocked",
  "activity.replies": { one: "{count} reply", other: "{count} replies" },

  "activity.reply": "Reply",
  "activity.read": "Mark as read",
  "activity.readUpTo": "Mark the room as read up to here",
  "activity.unfollow": "Unfollow",
  "activity.unfollowed": "Unfollowed the thread.",
  "activity.followAgain": "Follow again",

  "catchUp.done": "You're all caught up.",
  "catchUp.left": "{count} left",
  "catchUp.skip": "Skip",
  "catchUp.skipped": "Skipped",
  "catchUp.read": "Read",
  "catchUp.readShown": "Mark these as read",
  "catchUp.readAll": "Mark all {count} as read",
  "catchUp.further": "Further down, for you",
  "catchUp.following": {
    one: "{count} more follows as you read or skip these.",
    other: "{count} more follow as you read or skip these.",
  },
  "catchUp.hint":
    "{next} next · {previous} previous · {read} mark as read · {skip} skip · {open} open",

  "keys.activity": "Open Activity",
  "keys.threads": "Open Threads",
  "keys.catchUp": "Catch up on unread rooms",
  "keys.itemNext": "In these three: next item",
  "keys.itemPrevious": "In these three: previous item",
  "keys.itemRead": "In these three: mark as read and go on",
  "keys.itemReply": "In these three: reply",
  "keys.itemOpen": "In these three: open",
  "keys.itemSkip": "In Catch up: skip",
  "keys.itemReadAll": "In Catch up: mark the whole room as read",
});
