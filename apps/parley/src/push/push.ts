// Web Push on one node. Only the leader sends. The rest of this folder loads on first use.
import { createECDH } from "node:crypto";
import type { ChatReads, Logger, Node, PushPort } from "@parley/chat/server";
import type { PushConfig } from "../config/load.ts";
import { reasonOf } from "../platform/errors.ts";
import type { PushSender } from "./sender.ts";

const TICK_MS = 1_000;

export interface PushParts {
  readonly config: PushConfig;
  readonly nodeId: number;
  readonly store: ChatReads;
  readonly logger: Logger;
}

/** Attempts by outcome. `dropped` counts pushes that a full queue displaced. */
export type PushCounts = Record<"sent" | "gone" | "refused" | "unreachable" | "dropped", number>;

export class WebPush implements PushPort {
  readonly counts: PushCounts = { sent: 0, gone: 0, refused: 0, unreachable: 0, dropped: 0 };
  readonly #parts: PushParts;
  #sender: PushSender | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(parts: PushParts) {
    this.#parts = parts;
  }

  newKeys() {
    const curve = createECDH("prime256v1");
    const publicKey = curve.generateKeys();
    // Node drops leading zeros.
    const privateKey = Buffer.from(curve.getPrivateKey("hex").padStart(64, "0"), "hex");
    return { publicKey, privateKey };
  }

  async refusal(endpoint: string): Promise<string | undefined> {
    const { endpointRefusal } = await import("./guard.ts");
    return await endpointRefusal(endpoint, this.#parts.config.allowed);
  }

  start(node: Node): void {
    this.#timer = setTimeout(async () => {
      await this.#tick(node).catch((cause: unknown) => {
        this.#parts.logger.warn({ event: "push" }, `pushes are delayed: ${reasonOf(cause)}`);
      });
      this.#timer?.refresh();
    }, TICK_MS).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#sender?.close();
  }

  async #tick(node: Node): Promise<void> {
    const { replica } = node;
    if (this.#sender?.isInCharge) return await this.#sender.tick();
    this.#sender?.close();
    this.#sender = undefined;
    if (replica === undefined || replica.accessCache.pushSessions.size === 0) return;
    const { leaderId, hasQuorum, term } = replica.view();
    if (leaderId !== this.#parts.nodeId || !hasQuorum) return;
    const { PushSender } = await import("./sender.ts");
    const nowMs = () => Date.now() - (node.metrics()?.clockAheadMs ?? 0);
    this.#sender = new PushSender({ ...this.#parts, replica, term, nowMs, counts: this.counts });
  }
}
