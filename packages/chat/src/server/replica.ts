export type * from "../../../cluster/src/replica.ts";
