// How each member is doing, as the node that has answered sees it.
import {
  type Member,
  MemberRole,
  type StatusResponse,
} from "../generated/parley/v1/cluster_messages.ts";
import { formatAge, size } from "./words.ts";

/** Programs with an older state version don't say whether they are ready. */
export const READY_SINCE = 22;
/** Beyond the room for one snapshot. The alert ParleyDiskLow has the same bound. */
const SPARE_BYTES_MIN = 2 ** 30;

/** ServerSummary in console.proto explains each. */
type Health = "ok" | "down" | "unreachable" | "diverged" | "problem" | "not_ready" | "disk_low";

export function hasChat({ targetRole }: Member): boolean {
  return targetRole !== MemberRole.MEMBER_ROLE_WITNESS;
}

/** Whether it says that it has yet to catch up, or to get its vote, or is about to stop. */
export function isUnready({ healthy, ready, stateVersion }: Member): boolean {
  return healthy && !ready && stateVersion >= READY_SINCE;
}

function lacksSpace({ storage }: Member): boolean {
  if (storage?.freeBytes === undefined) return storage?.diskLow === true;
  return storage.diskLow || storage.freeBytes < storage.chatBytes + SPARE_BYTES_MIN;
}

export function healthOf(member: Member, status: StatusResponse): Health {
  const { id, diverged, problems, brokenLinkIds } = member;
  if (diverged) return "diverged";
  if (!member.healthy) {
    // A node without a majority can't tell whether the others are down, or it is cut off.
    return status.hasQuorum && brokenLinkIds.length === 0 ? "down" : "unreachable";
  }
  const isCutOff = id === status.nodeId && !status.hasQuorum;
  if (isCutOff || problems.length > 0 || unlinkedPeersOf(member, status).length > 0)
    return "problem";
  if (isUnready(member) || member.behind) return "not_ready";
  return lacksSpace(member) ? "disk_low" : "ok";
}

/** The members that it has no link with, although the answering node reaches both. */
export function unlinkedPeersOf(member: Member, status: StatusResponse): Member[] {
  if (!member.healthy) return [];
  return status.members.filter(({ id, healthy }) => healthy && member.brokenLinkIds.includes(id));
}

/** Empty if it has never reported. */
export function versionOf({ version, stateVersion }: Member): string {
  return version ?? (stateVersion === 0 ? "" : "<0.5.0");
}

export function silenceProblems(status: StatusResponse): string[] {
  const down = status.members.filter((member) => healthOf(member, status) === "down");
  return down.map((member) => {
    const remedy = lacksSpace(member)
      ? "Its disk was nearly full, so free some space there, and start it."
      : "Check its machine, its network and its log, and start or replace it.";
    return `n${member.id} has been silent for ${formatAge(member.lastContactMs)}. ${remedy}`;
  });
}

export function linkProblems(status: StatusResponse): string[] {
  return status.members.flatMap((member) => {
    const { id, address, brokenLinkIds } = member;
    if (brokenLinkIds.includes(status.nodeId))
      return `n${id} runs, but n${status.nodeId} can't reach it at ${address}. Open that port in both directions, and check that the address is still its own.`;
    const laterPeers = unlinkedPeersOf(member, status).filter((peer) => peer.id > id);
    return laterPeers.map(
      (peer) =>
        `n${id} and n${peer.id} both run, but have no working link. Open ${address} and ${peer.address} to each other.`,
    );
  });
}

export function diskProblems({ members }: StatusResponse): string[] {
  return members.flatMap((member) => {
    const { id, healthy, storage } = member;
    if (!healthy || storage === undefined) return [];
    const { freeBytes, chatBytes, diskLow, repairs } = storage;
    const free = freeBytes === undefined ? "almost no space" : `only ${size(freeBytes)}`;
    const effect = diskLow ? ", so it can't lead, and stops when the disk is full" : "";
    const times = repairs === 1 ? "once" : `${repairs} times`;
    return [
      lacksSpace(member) &&
        `n${id} has ${free} free${effect}. Give it at least ${size(chatBytes + SPARE_BYTES_MIN)}.`,
      repairs > 0 &&
        `n${id} has repaired its files ${times} since it started: read its log, and check its disk`,
    ].filter((problem) => problem !== false);
  });
}
