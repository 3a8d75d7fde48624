export { DEFAULT_TUNING, type NodeConfig, type NodeTuning } from "@parley/cluster/config";
