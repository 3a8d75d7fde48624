// What the supervisor of a dev cluster can be told to do.

export const NODE_COMMANDS = [
  "kill",
  "pause",
  "resume",
  "restart",
  "cut-off",
  "isolate",
  "heal",
] as const;
export type NodeCommand = (typeof NODE_COMMANDS)[number];

export const CONTROL_COMMANDS = [...NODE_COMMANDS, "status", "stop"] as const;
