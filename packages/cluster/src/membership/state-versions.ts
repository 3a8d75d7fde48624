// Rolling upgrades, the leader's part: the version of the replicated state rises when every member knows the next one
// (@parley/chat's state-version.ts). Members say what they know in their reports and hellos.
import {
  type AccessCache,
  DATES_SINCE,
  raiseStateVersionCommand,
  STATE_VERSION_FIRST,
  stampCommand,
} from "@parley/chat";
import { Command, encode, ParleyError } from "@parley/protocol";
import type { PeerLiveness } from "../peers/peer-liveness.ts";
import type { NodePorts } from "../ports.ts";
import type { Driver } from "../replication/driver.ts";
import type { Members } from "./members.ts";
import { isWitness } from "./membership.ts";

/** 0 is how a program from before there were versions says 1. */
export function knownVersion(said: number): number {
  return Math.max(said, STATE_VERSION_FIRST);
}

/** The chat's date is never further from the time while it runs. */
const NOTE_MS = 60 * 60 * 1000;
const NOTE_AGAIN_MS = 10_000;

export class StateVersions {
  /** What this node's own program knows. */
  readonly known: number;
  readonly #accessCache: AccessCache;
  readonly #members: Members;
  readonly #liveness: PeerLiveness;
  readonly #driver: Driver;
  readonly #ports: Pick<NodePorts, "clock" | "logger" | "logStore">;
  /** The version that stands in the log as this leader's proposal. */
  #proposed = { term: 0, version: 0 };
  #notedMs = Number.NEGATIVE_INFINITY;
  /** What the log store was told. */
  #noted = 0;

  constructor(
    known: number,
    accessCache: AccessCache,
    members: Members,
    liveness: PeerLiveness,
    driver: Driver,
    ports: Pick<NodePorts, "clock" | "logger" | "logStore">,
  ) {
    this.known = known;
    this.#accessCache = accessCache;
    this.#members = members;
    this.#liveness = liveness;
    this.#driver = driver;
    this.#ports = ports;
  }

  /** To be called now and then while this node leads and changes no membership. */
  tick(): void {
    this.#noteTime();
    const version = this.#knownToAll();
    if (version <= this.#underWay()) return;
    if (!this.#propose(version)) return;
    this.#proposed = { term: this.#driver.raft.term, version };
    const from = this.#accessCache.stateVersion;
    this.#ports.logger.info(
      { event: "state-version", from, to: version },
      "the state's version rises",
    );
  }

  /** Where nobody writes no time would pass, and nothing end: so the version that the state has is told again. */
  #noteTime(): void {
    const { clock } = this.#ports;
    const { stateVersion, time } = this.#accessCache;
    const now = clock.monotonicMs();
    if (stateVersion < DATES_SINCE || now - this.#notedMs < NOTE_AGAIN_MS) return;
    if (Math.abs(clock.wallMs() - time.dateMs) < NOTE_MS) return;
    if (this.#propose(stateVersion)) this.#notedMs = now;
  }

  #propose(version: number): boolean {
    const command = encode(Command, raiseStateVersionCommand(version));
    const stamped = stampCommand(command, Math.floor(this.#ports.clock.wallMs()));
    let isAppended = false;
    this.#driver.guard(() => {
      // Never forwarded to another leader, who may have heard otherwise since.
      const result = this.#driver.raft.propose([stamped]);
      isAppended = result.ok && result.kind === "appended";
    });
    this.#driver.schedulePump();
    return isAppended;
  }

  /**
   * To be called now and then, by every node: servers can't go back to an older program any more once the version has risen, and what they store
   * may change. A witness has no state: it goes by what all others know.
   */
  noteInLog(): void {
    const isWitness = this.#members.isWitness(this.#members.raftId);
    const version = isWitness ? this.#knownToAll() : this.#accessCache.stateVersion;
    if (version === this.#noted) return;
    this.#noted = version;
    this.#ports.logStore.noteStateVersion(version).catch((error: unknown) => {
      this.#ports.logger.warn({ error: String(error) }, "the log stays as it is stored");
    });
  }

  /** What the state has, or will have when this leader's proposal is applied. */
  #underWay(): number {
    const { term, version } = this.#proposed;
    const { stateVersion } = this.#accessCache;
    return term === this.#driver.raft.term ? Math.max(version, stateVersion) : stateVersion;
  }

  /** Why a server whose program knows `said` can't become a member; undefined = it can. */
  refusal(nodeId: number, said: number): ParleyError | undefined {
    const needed = this.#underWay();
    const known = knownVersion(said);
    if (known >= needed) return undefined;
    return new ParleyError(
      "TOO_OLD",
      `Server ${nodeId} runs a program that knows state versions up to ${known}, and this cluster's state has version ${needed}: ` +
        "start the newer Parley there.",
    );
  }

  /** The newest version that all members with a chat state know; one that is not heard of may know none but the first. */
  #knownToAll(): number {
    let version = this.known;
    for (const server of this.#members.membership.servers) {
      const { raftId } = server;
      if (isWitness(server) || raftId === this.#members.raftId) continue;
      const report = this.#liveness.isLive(raftId) ? this.#liveness.reportOf(raftId) : undefined;
      version = Math.min(version, knownVersion(report?.stateVersion ?? 0));
    }
    return version;
  }
}
