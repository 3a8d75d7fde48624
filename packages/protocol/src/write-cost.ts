// What the network adds to a write. The leader chooses its place by this, and operators see it.
import { type Member, MemberRole } from "./generated/parley/v1/cluster_messages.ts";

export type MeasuredMember = Pick<Member, "id" | "role" | "roundTrips" | "healthy" | "behind">;

/** The lower of what the two have measured, since errors only add. Undefined if neither has. */
export function roundTripMs(one: MeasuredMember, other: MeasuredMember): number | undefined {
  if (one.id === other.id) return 0;
  const measured = [
    one.roundTrips.find(({ peerId }) => peerId === other.id),
    other.roundTrips.find(({ peerId }) => peerId === one.id),
  ].flatMap((roundTrip) => roundTrip?.durationUs ?? []);
  return measured.length === 0 ? undefined : Math.min(...measured) / 1_000;
}

/**
 * A write through `via` takes a round trip to the leader, and one from there to the nearest healthy
 * majority that keeps up. Disks are not counted. Undefined without one, or without measurements.
 */
export function writeCostMs(
  members: readonly MeasuredMember[],
  leader: MeasuredMember,
  via: MeasuredMember,
): number | undefined {
  const voters = members.filter(
    ({ role }) => role === MemberRole.MEMBER_ROLE_VOTER || role === MemberRole.MEMBER_ROLE_WITNESS,
  );
  const nearestFirst = voters
    .filter(({ healthy, behind }) => healthy && !behind)
    .flatMap((voter) => roundTripMs(leader, voter) ?? [])
    .sort((a, b) => a - b);
  const commitMs = nearestFirst[Math.floor(voters.length / 2)];
  const forwardMs = roundTripMs(via, leader);
  return commitMs === undefined || forwardMs === undefined ? undefined : forwardMs + commitMs;
}

/** The mean of `writeCostMs` through each healthy member that serves clients. */
export function meanWriteCostMs(
  members: readonly MeasuredMember[],
  leader: MeasuredMember,
): number | undefined {
  const costs = members
    .filter(({ healthy, role }) => healthy && role !== MemberRole.MEMBER_ROLE_WITNESS)
    .map((via) => writeCostMs(members, leader, via));
  if (costs.length === 0 || !costs.every((ms) => ms !== undefined)) return undefined;
  return costs.reduce((sum, ms) => sum + ms) / costs.length;
}
