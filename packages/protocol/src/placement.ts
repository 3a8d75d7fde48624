// Where writes would be clearly cheaper than with the present leader.
import { type MeasuredMember, meanWriteCostMs } from "./write-cost.ts";

/** A move must save both this time and this share of the mean write. No LAN offers that much. */
const GAIN_MS_MIN = 20;
const GAIN_SHARE_MIN = 0.2;

/**
 * The clearly better leaders, the best first. Each is better now, and also once the members that
 * are down or behind have returned. So no outage moves the leader there and back.
 */
export function cheaperLeaders<Member extends MeasuredMember>(
  members: readonly Member[],
  leaderId: number,
): Member[] {
  const leader = members.find(({ id }) => id === leaderId);
  if (leader === undefined) return [];
  const restored = members.map((member) => ({
    ...member,
    behind: false,
    healthy: member.healthy || member.roundTrips.length > 0,
  }));
  const clearGainMs = (cluster: readonly MeasuredMember[], successor: MeasuredMember): number => {
    const presentMs = meanWriteCostMs(cluster, leader) ?? 0;
    const gainMs = presentMs - (meanWriteCostMs(cluster, successor) ?? presentMs);
    return gainMs >= Math.max(GAIN_MS_MIN, GAIN_SHARE_MIN * presentMs) ? gainMs : 0;
  };
  return members
    .filter((one) => one.healthy && clearGainMs(members, one) > 0 && clearGainMs(restored, one) > 0)
    .sort((a, b) => clearGainMs(restored, b) - clearGainMs(restored, a));
}
