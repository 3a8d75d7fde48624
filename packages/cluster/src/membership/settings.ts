// Settings that concern all servers of a cluster alike. A server that joins has no file to take them from: whoever admits it tells it its own. With other
// timing than its leader's it would stand for election between two heartbeats.
import type { ClusterSettings } from "@parley/protocol";
import type { NodeConfig, NodeTuning } from "../config.ts";

export function settingsOf({
  tickMs,
  heartbeatTicks,
  electionTicks,
  autopilotDeadMs,
  autopilotVotersMin,
}: NodeTuning): ClusterSettings {
  return { tickMs, heartbeatTicks, electionTicks, autopilotDeadMs, autopilotVotersMin };
}

/** The configuration of a node that was told `settings` when it joined; members of an older version tell none. */
export function configWith(config: NodeConfig, settings: ClusterSettings | undefined): NodeConfig {
  if (config.takesSettings !== true || settings === undefined) return config;
  return { ...config, tuning: { ...config.tuning, ...settings } };
}
