export const threads = {
  "room.threadNews": {
    one: "{count} new reply in a thread",
    other: "{count} new replies in a thread",
  },

  "message.replies": { one: "{count} reply · last {when}", other: "{count} replies · last {when}" },
  "message.newReplies": "{count} new",

  "thread.label": "Thread in {room}",
  "thread.title": "Thread",
  "thread.followHint": "Keep track of new replies",
  "thread.follow": "Follow",
  "thread.following": "Following",
} as const;
