// The first account of an instance that other machines can reach becomes its owner, so it takes more
// than being quick: a token that the node which makes the cluster prints (P10). The cluster's bootstrap
// record has its hash, so every node asks for the same one.

import type { Node } from "@parley/chat/server";
import { founderOf, type Logger } from "@parley/cluster";
import { isLoopback } from "../config/addresses.ts";
import type { ClusterConfig, ServerNode } from "../config/load.ts";
import { forgetSetupToken, type SetupToken, setupToken } from "./secrets.ts";

/** Whether browsers of other machines reach the node through a proxy, which its public URL then names. */
export function isProxied({ httpAddress }: ServerNode): boolean {
  if (!httpAddress.includes("://")) return false;
  return !isLoopback(new URL(httpAddress).hostname.replace(/^\[(.*)\]$/, "$1"));
}

/** Whether any node of the instance can be reached from other machines, by itself or through a proxy. */
export function reachesBeyondLoopback({ nodes }: ClusterConfig): boolean {
  return nodes.some(
    (node) => !isLoopback(node.host) || !isLoopback(node.listenHost) || isProxied(node),
  );
}

/** Made before the node starts; undefined where no token is needed, or another node makes it. */
export function setupTokenFor(config: ClusterConfig, self: ServerNode): SetupToken | undefined {
  if (!reachesBeyondLoopback(config) || founderOf(config.nodes) !== self.id) return undefined;
  return setupToken(self.dbPath);
}

/** Says what the first account needs while it is awaited, and forgets the token when it has come. */
export function announceSetup(
  node: Node,
  own: SetupToken | undefined,
  { nodes }: ClusterConfig,
  dbPath: string,
  logger: Logger,
): void {
  const awaited = node.awaitedSetupHash;
  if (awaited === undefined) {
    forgetSetupToken(dbPath);
    return;
  }
  const { replica } = node;
  const isOwn = own !== undefined && Buffer.from(awaited).equals(own.hash);
  if (isOwn) {
    logger.info(
      { event: "setup", file: own.path },
      `nobody owns this instance yet; its first account needs the set-up token ${own.token} ` +
        `(parley register --setup-token ${own.token} …)`,
    );
  }
  let isTold = isOwn;
  let isOver = false;
  const look = () => {
    // One that joins, or whose disk was lost, has yet to learn whether there is an owner.
    if (isOver || replica?.appliedRevision === 0) return;
    isOver = node.awaitedSetupHash === undefined;
    if (isOver) forgetSetupToken(dbPath);
    if (isOver && isTold) {
      logger.info(
        { event: "setup" },
        "the instance has an owner; the set-up token counts no longer",
      );
    } else if (!isOver && !isTold) {
      logger.info(
        { event: "setup" },
        `nobody owns this instance yet; its first account needs the set-up token that node ${founderOf(nodes)} has printed`,
      );
    }
    isTold = true;
  };
  look();
  // A copy of the chat file may bring the owner without an entry: then the next batch shows it.
  replica?.onApplied({ onEntry: () => {}, onBatchEnd: look, onJump: () => {} });
}
