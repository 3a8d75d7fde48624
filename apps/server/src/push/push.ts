// Web Push on one server. The libraries that send are loaded when somebody has subscribed.
import { createECDH } from "node:crypto";
import type { ChatReads, Logger, PushPort } from "@parley/chat/service";
import { JobRunner } from "@parley/jobs/runner";
import type { ChatNode } from "@parley/node";
import type { PushConfig } from "../config/load.ts";
import { type PushServices, pushJob } from "./job.ts";

export interface PushParts {
  readonly config: PushConfig;
  readonly nodeId: number;
  readonly store: ChatReads;
  readonly logger: Logger;
}

/** Attempts by outcome. `dropped` counts pushes that a full queue displaced. */
export type PushCounts = Record<"sent" | "gone" | "refused" | "unreachable" | "dropped", number>;

export class WebPush implements PushPort {
  readonly #parts: PushParts;
  #runner: JobRunner | undefined;
  #services: PushServices | undefined;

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

  get counts(): PushCounts {
    const attempts = Object.fromEntries(this.#runner?.status()[0]?.attempts ?? []);
    return { sent: 0, gone: 0, refused: 0, unreachable: 0, dropped: 0, ...attempts };
  }

  start({ jobHost: host }: ChatNode): void {
    this.#runner = host && new JobRunner([pushJob(host, () => this.#connect())], host);
  }

  stop(): void {
    void this.#runner?.stop(0);
  }

  async #connect(): Promise<PushServices> {
    const { WebPushServices } = await import("./services.ts");
    this.#services ??= new WebPushServices(this.#parts.config);
    return this.#services;
  }
}
