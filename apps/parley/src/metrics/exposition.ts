// The node's numbers as Prometheus reads them, gathered when they are asked for. No label names an account or a room (P11).
import type { NodeMetrics } from "@parley/chat/server";
import { Counter, collectDefaultMetrics, Gauge, type Metric, Registry } from "prom-client";
import { VERSION } from "../version.ts";
import { type DiskUse, diskUse } from "./disk-use.ts";
import type { SyncTimes } from "./sync-times.ts";

export interface MetricsSources {
  readonly dbPath: string;
  /** Undefined until the node belongs to a cluster. */
  readonly node: () => NodeMetrics | undefined;
  readonly connections: () => number;
  readonly httpConnections: () => number;
  /** Undefined without TLS. */
  readonly certificateExpiresAtMs: () => number | undefined;
}

/** How finely the stalls of the loop are measured; finer costs more timers. */
const LOOP_RESOLUTION_MS = 20;

/** One number of the node, or one for each label. */
interface NodeGauge {
  readonly name: string;
  readonly help: string;
  readonly value: (node: NodeMetrics) => number;
}

const seconds = (ms: number) => ms / 1_000;

const GAUGES: readonly NodeGauge[] = [
  { name: "leader", help: "1 while this node leads", value: (node) => (node.isLeader ? 1 : 0) },
  {
    name: "leader_id",
    help: "The node that leads as this node knows it; 0 = none",
    value: (node) => node.leaderId,
  },
  { name: "term", help: "The consensus term", value: (node) => node.term },
  { name: "commit_index", help: "Highest committed index", value: (node) => node.commitIndex },
  { name: "applied_index", help: "Highest applied index", value: (node) => node.appliedIndex },
  {
    name: "quorum",
    help: "1 while this node is in touch with a majority",
    value: (node) => (node.hasQuorum ? 1 : 0),
  },
  {
    name: "stale_seconds",
    help: "Age of this node's data when there is no majority",
    value: (node) => seconds(node.staleMs),
  },
  { name: "sessions", help: "Session streams of clients", value: (node) => node.sessions },
  { name: "event_streams", help: "Subscribe streams", value: (node) => node.eventStreams },
  {
    name: "subscribers",
    help: "Receivers of live events, of sessions and streams together",
    value: (node) => node.subscribers,
  },
  {
    name: "disk_stall_seconds",
    help: "How long the oldest write to the log has waited for the disk",
    value: (node) => seconds(node.diskStallMs),
  },
  {
    name: "sent_files_bytes",
    help: "What the files that people have sent take in the chat, all together",
    value: (node) => node.sentFileBytes,
  },
  {
    name: "sent_files_max_bytes",
    help: "What they may take; see parley file-quota",
    value: (node) => node.sentFileBytesMax,
  },
  {
    name: "clock_ahead_seconds",
    help: "By how much this machine's clock is ahead of the chat's time; below 0 = behind",
    value: (node) => seconds(node.clockAheadMs),
  },
];

const COUNTERS: readonly NodeGauge[] = [
  {
    name: "leaders_seen_total",
    help: "Leaders that this node has followed or been since it started; each took an election",
    value: (node) => node.leadersSeen,
  },
  {
    name: "loop_stalls_total",
    help: "How often the process was held up for an election timeout",
    value: (node) => node.stalls,
  },
  {
    name: "forwards_total",
    help: "Writes of this node's clients that were sent to the leader's node",
    value: (node) => node.forwarded,
  },
  {
    name: "forwards_answered_total",
    help: "Writes of other nodes' clients that came here",
    value: (node) => node.forwardsAnswered,
  },
  {
    name: "proposals_replaced_total",
    help: "Writes that had to be placed in the log again",
    value: (node) => node.replaced,
  },
  {
    name: "copies_made_total",
    help: "Copies of the chat file that were made here",
    value: (node) => node.copiesMade,
  },
  {
    name: "copies_sent_total",
    help: "Copies of the chat file that were sent whole to other members",
    value: (node) => node.copiesSent,
  },
  {
    name: "copies_installed_total",
    help: "Copies of the chat file that this node took from others",
    value: (node) => node.copiesInstalled,
  },
  {
    name: "log_compactions_total",
    help: "Times at which the log was made shorter",
    value: (node) => node.compactions,
  },
];

export class Exposition {
  readonly #sources: MetricsSources;
  readonly #registry = new Registry();
  readonly #gauges = new Map<string, Gauge>();
  readonly #counters = new Map<string, Counter>();
  #measuresProcess = false;

  constructor(sources: MetricsSources, syncTimes: SyncTimes) {
    this.#sources = sources;
    this.#registry.registerMetric(syncTimes as unknown as Metric);
    for (const { name, help } of GAUGES) this.#gauge(name, help);
    for (const { name, help } of COUNTERS) this.#counter(name, help);
    this.#gauge("member_lag_entries", "Entries behind the leader's commit index", "member");
    this.#gauge("member_last_contact_seconds", "Since this node heard of the member", "member");
    this.#gauge("member_healthy", "1 while the member is in contact and keeps up", "member");
    this.#gauge("queue_depth", "What waits on this node, of each kind", "queue");
    this.#counter("refusals_total", "Requests that were refused or failed, by reason", "reason");
    this.#gauge("connections", "Open gRPC connections of clients and peers");
    this.#gauge("http_connections", "Open HTTP connections, browsers' sessions among them");
    this.#gauge("disk_free_bytes", "Room on the disk of the data");
    this.#gauge("file_bytes", "Size of the node's files, of each kind", "file");
    this.#gauge(
      "certificate_expiry_timestamp_seconds",
      "When the node's certificate expires, in Unix time; absent without TLS",
    );
    const info = this.#gauge("build_info", "1, with the versions as labels", "version", "node");
    info.set({ version: VERSION, node: process.versions.node }, 1);
  }

  /** The exposition as of now. */
  async text(): Promise<string> {
    this.#measureProcess();
    this.#takeDisk(await diskUse(this.#sources.dbPath));
    const expiresAtMs = this.#sources.certificateExpiresAtMs();
    if (expiresAtMs !== undefined) {
      this.#set("certificate_expiry_timestamp_seconds", seconds(expiresAtMs));
    }
    this.#set("connections", this.#sources.connections());
    this.#set("http_connections", this.#sources.httpConnections());
    const node = this.#sources.node();
    if (node !== undefined) this.#takeNode(node);
    return await this.#registry.metrics();
  }

  close(): void {
    this.#registry.clear();
  }

  /** From the first time that somebody asks: to measure the loop's lag takes nearly as much time as all else that an idle process does. */
  #measureProcess(): void {
    if (this.#measuresProcess) return;
    this.#measuresProcess = true;
    collectDefaultMetrics({
      register: this.#registry,
      eventLoopMonitoringPrecision: LOOP_RESOLUTION_MS,
    });
  }

  #takeNode(node: NodeMetrics): void {
    for (const { name, value } of GAUGES) this.#set(name, value(node));
    for (const { name, value } of COUNTERS) {
      const counter = this.#counters.get(name);
      counter?.reset();
      counter?.inc(value(node));
    }
    // Members and reasons come and go: what is not there any more must not stay for ever.
    for (const name of ["member_lag_entries", "member_last_contact_seconds", "member_healthy"]) {
      this.#gauges.get(name)?.reset();
    }
    for (const { id, lag, lastContactMs, healthy } of node.members) {
      const member = { member: String(id) };
      if (lag !== undefined) this.#gauges.get("member_lag_entries")?.set(member, lag);
      this.#gauges.get("member_last_contact_seconds")?.set(member, seconds(lastContactMs));
      this.#gauges.get("member_healthy")?.set(member, healthy ? 1 : 0);
    }
    const queues = {
      proposals: node.proposals,
      writes: node.pendingWrites,
      reads: node.pendingReads,
    };
    for (const [queue, depth] of Object.entries(queues)) {
      this.#gauges.get("queue_depth")?.set({ queue }, depth);
    }
    const refusals = this.#counters.get("refusals_total");
    refusals?.reset();
    for (const [reason, count] of node.refusals) refusals?.inc({ reason }, count);
  }

  #takeDisk({ freeBytes, files }: DiskUse): void {
    this.#set("disk_free_bytes", freeBytes);
    for (const [file, bytes] of Object.entries(files)) {
      this.#gauges.get("file_bytes")?.set({ file }, bytes);
    }
  }

  #set(name: string, value: number): void {
    this.#gauges.get(name)?.set(value);
  }

  /** Without a value until it is given one: the library would begin with 0, which no index or term was. */
  #gauge(name: string, help: string, ...labelNames: string[]): Gauge {
    const registers = [this.#registry];
    const gauge = new Gauge({ name: `parley_${name}`, help, labelNames, registers });
    if (labelNames.length === 0) gauge.remove();
    this.#gauges.set(name, gauge);
    return gauge;
  }

  #counter(name: string, help: string, ...labelNames: string[]): void {
    const registers = [this.#registry];
    this.#counters.set(name, new Counter({ name: `parley_${name}`, help, labelNames, registers }));
  }
}
