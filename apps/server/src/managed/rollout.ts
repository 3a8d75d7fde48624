// New shared settings take a restart. The data nodes go in the order of their ids, each when the
// earlier ones are back. So settings that stop one server stop no second one.
import { hash } from "node:crypto";
import {
  type Member,
  MemberRole,
  type SharedSettings,
  type StatusResponse,
} from "@parley/protocol";

/** The name under which nodes compare the fingerprints of what they run with. */
export const SHARED_SETTINGS = "shared settings";
/** Longer than a restart takes. A member that is silent for so long is not waited for. */
const ABSENT_MS = 20_000;

/** The YAML names each file by its content. */
export function fingerprintOf({ yaml }: SharedSettings): string {
  return hash("sha256", yaml).slice(0, 8);
}

export function hasTurn(
  { members, nodeId }: Pick<StatusResponse, "members" | "nodeId">,
  wanted: string,
): boolean {
  const isDone = ({ healthy, ready, differingSettings }: Member) =>
    healthy &&
    ready &&
    differingSettings.some(({ name, value }) => name === SHARED_SETTINGS && value === wanted);
  const isAbsent = ({ healthy, lastContactMs }: Member) => !healthy && lastContactMs > ABSENT_MS;
  const isEarlier = ({ id, targetRole }: Member) =>
    id < nodeId && targetRole !== MemberRole.MEMBER_ROLE_WITNESS;
  // A later voter may still be restarting with the settings before these.
  const isClear = (member: Member) =>
    isEarlier(member) ? isDone(member) : (member.healthy && member.ready) || !votes(member);
  return members.every((member) => isClear(member) || isAbsent(member));
}

const votes = ({ role }: Member) => role !== MemberRole.MEMBER_ROLE_LEARNER;

export function pauseWarning({ members }: Pick<StatusResponse, "members">): string[] {
  const voters = members.filter(votes);
  const others = voters.filter(({ healthy }) => healthy).length - 1;
  return 2 * others > voters.length
    ? []
    : ["No voter can be spared, so the chat pauses while one restarts."];
}
