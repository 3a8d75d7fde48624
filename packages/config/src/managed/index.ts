// What `parley cluster init` and `join` share with the servers that they set up.
export { type Place, ServerFolder } from "./folder.ts";
export { formatJoinToken, type JoinToken, parseJoinToken, pinOf } from "./join-token.ts";
export { KnownAddresses } from "./known-addresses.ts";
export {
  collectSettings,
  NO_SETTINGS,
  sectionsOf,
  withDomain,
  withoutSections,
  witnessSettings,
} from "./settings.ts";
