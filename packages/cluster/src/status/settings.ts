// Each server reads its settings from its own file, but some must be the same on all. Hellos carry
// those, and every node compares.
import type { Setting } from "@parley/protocol";
import type { ClusterConfig } from "../config.ts";
import type { Members } from "../membership/members.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type { Logger } from "../ports.ts";

/** A hello is small, and what it says is shown to operators (P11). */
const SETTINGS_MAX = 32;
const TEXT_LENGTH_MAX = 200;

export function sharedSettings({ tuning, settings }: ClusterConfig): Setting[] {
  const { tickMs, heartbeatTicks, electionTicks, autopilotDeadMs, autopilotVotersMin } = tuning;
  const all = {
    "timing.heartbeat_ms": heartbeatTicks * tickMs,
    "timing.election_ms": electionTicks * tickMs,
    autopilot:
      autopilotDeadMs === 0 ? "off" : `${autopilotDeadMs} ms, ${autopilotVotersMin} voters`,
    ...settings,
    // Releases before 0.5.0 lack it, and so are not compared.
    "whether timing.election_ms is set": tuning.isElectionTimeoutFixed,
  };
  return bounded(Object.entries(all).map(([name, value]) => ({ name, value: String(value) })));
}

function bounded(settings: readonly Setting[]): Setting[] {
  return settings.slice(0, SETTINGS_MAX).map(({ name, value }) => ({
    name: name.slice(0, TEXT_LENGTH_MAX),
    value: value.slice(0, TEXT_LENGTH_MAX),
  }));
}

interface Needs {
  readonly config: ClusterConfig;
  readonly logger: Logger;
  readonly members: Pick<Members, "raftId" | "servers">;
  readonly mesh: Pick<PeerMesh, "helloOf">;
}

export class SettingsCheck {
  readonly #node: Needs;
  /** By raft id, of the members that are connected. Only the settings that differ. */
  #differing = new Map<number, Setting[]>();
  #told = new Set<string>();

  constructor(node: Needs) {
    this.#node = node;
  }

  differingOf(raftId: number): Setting[] {
    return this.#differing.get(raftId) ?? [];
  }

  /** To be called when a peer comes or goes. */
  compare(): void {
    const { members, mesh, config, logger } = this.#node;
    const own = sharedSettings(config);
    const all = members.servers().map(({ raftId, nodeId }) => {
      const settings = raftId === members.raftId ? own : mesh.helloOf(raftId)?.settings;
      return { raftId, nodeId, settings: bounded(settings ?? []) };
    });
    const texts = new Map<string, string>();
    for (const { name, value } of own) {
      const values = all.flatMap(({ nodeId, settings }) =>
        settings.filter((one) => one.name === name).map((one) => ({ nodeId, ...one })),
      );
      if (values.every((one) => one.value === value)) continue;
      const each = values.map((one) => `n${one.nodeId} has ${one.value}`).join("; ");
      texts.set(name, `${name} differs between servers: ${each}`);
    }
    this.#differing = new Map(
      all.map(({ raftId, settings }) => [raftId, settings.filter(({ name }) => texts.has(name))]),
    );
    for (const [setting, text] of texts) {
      if (!this.#told.has(text)) logger.warn({ event: "settings", setting }, text);
    }
    this.#told = new Set(texts.values());
  }
}
