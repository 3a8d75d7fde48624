// A replicated log of bytes. Read state-machine.ts first, then node/cluster-node.ts.

export { founderOf } from "./bootstrap/founding.ts";
export * from "./config.ts";
export { divergedText, RemovedDisk, StartupError } from "./errors.ts";
export { ClusterNode } from "./node/cluster-node.ts";
export type { ClusterMetrics } from "./node/metrics.ts";
export type { ReplicatedLog } from "./node/running-node.ts";
export type * from "./ports.ts";
export type { Operation } from "./reconfiguration/leader-requests.ts";
export { DIFFERS_MS, spanText } from "./time/cluster-clock.ts";
export { RareWarnings } from "./time/rare-warnings.ts";
export { Interval, sleep } from "./time/timers.ts";
