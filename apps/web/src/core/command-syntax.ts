// What can follow the name of a slash command.

/** The groups of the pattern are the arguments. */
export const SYNTAX = {
  none: /^$/,
  any: /^(.*)$/,
  off: /^(?:on|(off))?$/i,
  name: /^#?(.+)$/,
  newRoom: /^#?(.+?)( private)?$/i,
  text: /^(.*)$/,
  person: /^@?(\S+)$/,
  // "ann, bob is leaving" must not reach bob. Completion leaves a space before the comma.
  // "@ann @bob hi" could be meant for one or for both.
  peopleText: /^([^\s,]+(?: ?,(?: +@)?[^\s,]+)*)(?:\s+([^\s,@].*))?$/s,
  status: /^(.*)$/,
} as const;
