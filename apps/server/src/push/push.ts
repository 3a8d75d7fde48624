// Web Push on one node. Only the leader sends. The rest of this folder loads on first use.
import { createECDH } from "node:crypto";
import { askStore } from "@parley/chat";
import { SUBSCRIBED } from "@parley/chat/features/push";
import { duePushes } from "@parley/chat/features/push-due";
import type { ChatReads, Logger, PushPort } from "@parley/chat/service";
import type { ChatNode } from "@parley/node";
import { reasonOf } from "@parley/platform/errors";
import type { PushConfig } from "../config/load.ts";
import type { PushSender } from "./sender.ts";

const TICK_MS = 1_000;
const PROBE_EVERY_MS = 10 * 60_000;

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
  #probeAtMs = 0;
  #hasWarnedOfContact = false;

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

  start(node: ChatNode): void {
    this.#timer = setTimeout(async () => {
      await this.#tick(node).catch((cause) => this.#warn(`pushes are delayed: ${reasonOf(cause)}`));
      this.#timer?.refresh();
    }, TICK_MS).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#sender?.close();
  }

  async #tick(node: ChatNode): Promise<void> {
    const { replica } = node;
    if (this.#sender?.isInCharge) return await this.#sender.tick();
    this.#sender?.close();
    this.#sender = undefined;
    if (replica === undefined || SUBSCRIBED.in(replica.accessCache).size === 0) return;
    const { leaderId, hasQuorum, term } = replica.view();
    if (leaderId === 0 || !hasQuorum) return;
    if (leaderId !== this.#parts.nodeId) return await this.#probe();
    const { PushSender } = await import("./sender.ts");
    const { usableContact } = await import("./contact.ts");
    const { contact, warning } = usableContact(this.#parts.config.contact);
    if (warning !== undefined && !this.#hasWarnedOfContact) this.#warn(warning);
    this.#hasWarnedOfContact = true;
    const parts = { ...this.#parts, config: { ...this.#parts.config, contact } };
    const nowMs = () => Date.now() - (node.metrics()?.clockAheadMs ?? 0);
    this.#sender = new PushSender({ ...parts, replica, term, nowMs, counts: this.counts });
  }

  /** Tells the operator that a follower has no way out, before it leads and pushes are lost. */
  async #probe(): Promise<void> {
    if (performance.now() < this.#probeAtMs) return;
    this.#probeAtMs = performance.now() + PROBE_EVERY_MS;
    const { PushService } = await import("./service.ts");
    const { store, config } = this.#parts;
    const range = { afterRevision: 0, upToRevision: 0, sinceMs: 0 };
    const answer = await askStore(store, duePushes, { sessionId: 0, ...range });
    for (const url of answer.services?.flatMap((origin) => URL.parse(origin) ?? []) ?? []) {
      // Not awaited, since this node may have to send before a probe times out.
      void new PushService(config, answer.keys).probe(url).then((failure) => {
        if (failure?.problem === undefined) return;
        this.counts[failure.kind] += 1;
        this.#warn(failure.problem);
      });
    }
  }

  #warn(problem: string): void {
    this.#parts.logger.warn({ event: "push" }, problem);
  }
}
