// The node's numbers in Prometheus's format. No label names an account or a room (P11).
import type { NodeMetrics } from "@parley/chat/server";
import { Counter, collectDefaultMetrics, Gauge, type Metric, Registry } from "prom-client";
import type { PushCounts } from "../push/push.ts";
import { VERSION } from "../version.ts";
import { diskUse } from "./disk-use.ts";

export interface MetricsSources {
  readonly dbPath: string;
  /** Undefined until the node belongs to a cluster. */
  readonly node: () => NodeMetrics | undefined;
  readonly connections: () => number;
  readonly httpConnections: () => number;
  /** Undefined without TLS. */
  readonly certificateExpiresAtMs: () => number | undefined;
  readonly pushes?: () => PushCounts | undefined;
  /** Undefined without a schedule. */
  readonly backups?: () => { readonly ageMs: number; readonly intervalMs: number } | undefined;
}

/** How finely the stalls of the loop are measured; finer costs more timers. */
const LOOP_RESOLUTION_MS = 20;

/** By name, without `parley_`. Names ending in `_total` are counters, and the rest are gauges. */
const HELP = {
  leader: "1 while this node leads",
  leader_id: "The node that leads as this node knows it; 0 = none",
  term: "The consensus term",
  commit_index: "Highest committed index",
  applied_index: "Highest applied index",
  quorum: "1 while this node is in touch with a majority",
  stale_seconds: "Age of this node's data when there is no majority",
  sessions: "Session streams of clients",
  event_streams: "Subscribe streams",
  subscribers: "Receivers of live events, of sessions and streams together",
  disk_stall_seconds: "How long the oldest write to the log has waited for the disk",
  sent_files_bytes: "What the files that people have sent take in the chat, all together",
  sent_files_max_bytes: "What they may take; see parley file-quota",
  clock_ahead_seconds:
    "By how much this machine's clock is ahead of the chat's time; below 0 = behind",
  leaders_seen_total:
    "Leaders that this node has followed or been since it started; each took an election",
  loop_stalls_total: "How often the process was held up for an election timeout",
  forwards_total: "Writes of this node's clients that were sent to the leader's node",
  forwards_answered_total: "Writes of other nodes' clients that came here",
  proposals_replaced_total: "Writes that had to be placed in the log again",
  copies_made_total: "Copies of the chat file that were made here",
  copies_sent_total: "Copies of the chat file that were sent whole to other members",
  copies_installed_total: "Copies of the chat file that this node took from others",
  log_compactions_total: "Times at which the log was made shorter",
  member_lag_entries: "Entries behind the leader's commit index",
  member_last_contact_seconds: "Since this node heard of the member",
  member_healthy: "1 while the member is in contact and keeps up",
  member_voter: "1 if the member votes, 0 for a learner",
  queue_depth: "What waits on this node, of each kind",
  refusals_total: "Requests that were refused or failed, by reason",
  connections: "Open gRPC connections of clients and peers",
  http_connections: "Open HTTP connections, browsers' sessions among them",
  disk_free_bytes: "Room on the disk of the data",
  file_bytes: "Size of the node's files, of each kind",
  certificate_expiry_timestamp_seconds:
    "When the node's certificate expires, in Unix time; absent without TLS",
  backup_age_seconds:
    "Since the cluster's last scheduled backup; before the first, since the start",
  backup_interval_seconds: "Time between scheduled backups; absent without a schedule",
  pushes_total: "Attempts to send a push notification, by result",
  build_info: "1, with the versions as labels",
};
const LABELS = ["member", "queue", "reason", "result", "file", "version", "node"] as const;
const LABELLED_COUNTERS = ["refusals_total", "pushes_total"];

type Name = keyof typeof HELP;
type Labels = Partial<Record<(typeof LABELS)[number], string>>;
type Sample = (name: Name, value: number | undefined, labels?: Labels) => void;

const seconds = (ms: number) => ms / 1_000;

function sampleNode(sample: Sample, node: NodeMetrics): void {
  sample("leader", node.isLeader ? 1 : 0);
  sample("leader_id", node.leaderId);
  sample("term", node.term);
  sample("commit_index", node.commitIndex);
  sample("applied_index", node.appliedIndex);
  sample("quorum", node.hasQuorum ? 1 : 0);
  sample("stale_seconds", seconds(node.staleMs));
  sample("sessions", node.sessions);
  sample("event_streams", node.eventStreams);
  sample("subscribers", node.subscribers);
  sample("disk_stall_seconds", seconds(node.diskStallMs));
  sample("sent_files_bytes", node.sentFileBytes);
  sample("sent_files_max_bytes", node.sentFileBytesMax);
  sample("clock_ahead_seconds", seconds(node.clockAheadMs));
  sample("leaders_seen_total", node.leadersSeen);
  sample("loop_stalls_total", node.stalls);
  sample("forwards_total", node.forwarded);
  sample("forwards_answered_total", node.forwardsAnswered);
  sample("proposals_replaced_total", node.replaced);
  sample("copies_made_total", node.copiesMade);
  sample("copies_sent_total", node.copiesSent);
  sample("copies_installed_total", node.copiesInstalled);
  sample("log_compactions_total", node.compactions);
  sample("queue_depth", node.proposals, { queue: "proposals" });
  sample("queue_depth", node.pendingWrites, { queue: "writes" });
  sample("queue_depth", node.pendingReads, { queue: "reads" });
  for (const [reason, count] of node.refusals) sample("refusals_total", count, { reason });
  for (const { id, lag, lastContactMs, healthy, isVoter } of node.members) {
    const member = String(id);
    sample("member_lag_entries", lag, { member });
    sample("member_last_contact_seconds", seconds(lastContactMs), { member });
    sample("member_healthy", healthy ? 1 : 0, { member });
    sample("member_voter", isVoter ? 1 : 0, { member });
  }
}

/** Created at the first scrape: measuring the loop's lag nearly doubles an idle node's work. */
export function createExposition(sources: MetricsSources, syncTimes: object) {
  const registry = new Registry();
  registry.registerMetric(syncTimes as Metric);
  const metrics = new Map<string, Gauge | Counter>();
  for (const [name, help] of Object.entries(HELP)) {
    const options = { name: `parley_${name}`, help, labelNames: LABELS, registers: [registry] };
    metrics.set(name, name.endsWith("_total") ? new Counter(options) : new Gauge(options));
  }
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: LOOP_RESOLUTION_MS });
  const sample: Sample = (name, value, labels = {}) => {
    if (value !== undefined) metrics.get(name)?.inc(labels, value);
  };
  return async (): Promise<string> => {
    const { freeBytes, files } = await diskUse(sources.dbPath);
    // Members and reasons come and go. An unknown value is absent: no index or term was ever 0.
    for (const [name, metric] of metrics) {
      metric.reset();
      if (name.endsWith("_total") && !LABELLED_COUNTERS.includes(name)) metric.inc(0);
    }
    const [node, expiresAtMs] = [sources.node(), sources.certificateExpiresAtMs()];
    if (node !== undefined) sampleNode(sample, node);
    sample("connections", sources.connections());
    sample("http_connections", sources.httpConnections());
    sample("disk_free_bytes", freeBytes);
    for (const [file, bytes] of Object.entries(files)) sample("file_bytes", bytes, { file });
    sample("certificate_expiry_timestamp_seconds", expiresAtMs && seconds(expiresAtMs));
    const backups = sources.backups?.();
    sample("backup_age_seconds", backups && seconds(backups.ageMs));
    sample("backup_interval_seconds", backups && seconds(backups.intervalMs));
    for (const [result, count] of Object.entries(sources.pushes?.() ?? {})) {
      sample("pushes_total", count, { result });
    }
    sample("build_info", 1, { version: VERSION, node: process.versions.node });
    return await registry.metrics();
  };
}
