export const people = {
  "presence.online": "online",
  "presence.lastSeen": "last seen {when}",
} as const;
