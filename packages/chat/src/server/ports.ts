export type * from "@parley/cluster/ports";
