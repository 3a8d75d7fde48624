// What `parley cluster init` and `join` share with the servers that they set up.
export { ServerFolder } from "./folder.ts";
export { formatJoinToken, type JoinToken, parseJoinToken, pinOf } from "./join-token.ts";
export {
  collectSettings,
  NO_SETTINGS,
  sectionsOf,
  withDomain,
  witnessSettings,
} from "./settings.ts";
