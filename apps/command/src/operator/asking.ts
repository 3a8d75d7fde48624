// What other programs need to call the operator API.
export { askNode, type Method, type RequestTo } from "../connect/cluster-client.ts";
export { asItsOperator, ownServerIn } from "../connect/own-server.ts";
export { EPOCH_FLAGS, epochLines } from "./epoch.ts";
export { toleranceOf } from "./fault-tolerance.ts";
export { bucketLines } from "./files.ts";
