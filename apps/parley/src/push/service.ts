// The client for one push service (RFC 8030). It follows no redirects.
import { createHmac } from "node:crypto";
import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { Agent, request } from "node:https";
import { isIP, type LookupFunction } from "node:net";
import { encryptNotification, vapidHeaders } from "@block65/webcrypto-web-push";
import type { DuePush, DuePushes } from "@parley/chat";
import pLimit from "p-limit";
import type { PushConfig } from "../config/load.ts";
import { codeOf } from "../platform/errors.ts";
import { checkedAddresses, PrivateAddressError } from "./guard.ts";

const REQUESTS_MAX = 16;
/** How long the service keeps a push for a device that is offline. */
const TTL_SECONDS = 24 * 60 * 60;
const IDLE_SOCKET_MS = 30_000;
/** Apple asks senders not to sign a new token more often. */
export const SERVICE_LIFE_MS = 60 * 60 * 1_000;

export interface Outcome {
  readonly kind: "sent" | "gone" | "refused" | "unreachable";
  /** For the operator. It names only the host, since the rest of an address is a secret. */
  readonly problem?: string;
  /** Set if another attempt may help. */
  readonly retryAfterMs?: number;
}

const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString("base64url");

export class PushService {
  /** Each service has its own slots, so a slow one delays no other. */
  readonly limit = pLimit(REQUESTS_MAX);
  readonly createdAtMs = performance.now();
  loggedAtMs = Number.NEGATIVE_INFINITY;
  readonly #agent = new Agent({ keepAlive: true, timeout: IDLE_SOCKET_MS });
  readonly #config: PushConfig;
  readonly #keys: DuePushes["keys"];
  #token: ReturnType<typeof vapidHeaders> | undefined;

  constructor(config: PushConfig, keys: DuePushes["keys"]) {
    this.#config = config;
    this.#keys = keys;
  }

  /** One attempt. Never rejects. */
  async send(push: DuePush): Promise<Outcome> {
    const url = URL.parse(push.to.endpoint);
    const sealed = await this.#seal(push).catch(() => undefined);
    if (url === null || sealed === undefined) {
      return { kind: "gone", problem: "dropped a push subscription with invalid keys" };
    }
    return await this.#request("POST", url, sealed.headers, sealed.body).then(
      (response) => outcomeOf(url, response),
      (cause) => failureOf(url, cause),
    );
  }

  /** Undefined if the service answers at all. */
  probe(url: URL): Promise<Outcome | undefined> {
    return this.#request("HEAD", url, {}).then(
      () => undefined,
      (cause) => failureOf(url, cause),
    );
  }

  async #seal({ to, messageId, payload }: DuePush) {
    const keys = { p256dh: base64(to.p256dh), auth: base64(to.auth) };
    const subscription = { endpoint: to.endpoint, expirationTime: null, keys };
    // Firefox on Android can't receive a push that is padded to 4 KiB.
    const body = await encryptNotification(subscription, Buffer.from(payload), { pad: false });
    this.#token ??= vapidHeaders(subscription, {
      subject: this.#config.contact,
      publicKey: base64(this.#keys.publicKey),
      privateKey: base64(this.#keys.privateKey),
    });
    const headers = {
      ...(await this.#token).headers,
      "content-encoding": "aes128gcm",
      "content-type": "application/octet-stream",
      ttl: TTL_SECONDS,
      urgency: "high",
      // A repeat replaces a push that still waits. The key hides who got the same message.
      topic: createHmac("sha256", to.auth).update(`${messageId}`).digest("hex").slice(0, 32),
    };
    return { headers, body };
  }

  async #request(method: string, url: URL, headers: OutgoingHttpHeaders, body?: Uint8Array) {
    const checked = await checkedAddresses(url, this.#config.allowed);
    // Resolving again could give another answer.
    const addresses = checked.map((address) => ({ address, family: isIP(address) }));
    const lookup: LookupFunction = (_host, _options, found) => setImmediate(found, null, addresses);
    const signal = AbortSignal.timeout(this.#config.timeoutMs);
    const connection = { agent: this.#agent, autoSelectFamily: true, lookup, signal };
    return await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, { ...connection, method, headers }, (response) => {
        resolve(response);
        // Only the status matters, and a body could be endless.
        response.once("data", () => response.destroy());
      })
        .on("error", reject)
        .on("close", () => reject(new Error("connection closed")))
        .end(body);
    });
  }
}

function failureOf({ host }: URL, cause: unknown): Outcome {
  if (cause instanceof PrivateAddressError) {
    return { kind: "refused", problem: `the push service ${cause.message}` };
  }
  const why = codeOf(cause) === "ABORT_ERR" ? "timed out" : codeOf(cause);
  const problem = `can't reach the push service ${host} (${why}). Allow outgoing DNS and HTTPS from this node, or set push.enabled to false.`;
  return { kind: "unreachable", problem, retryAfterMs: 0 };
}

function outcomeOf({ host }: URL, { statusCode: status = 0, headers }: IncomingMessage): Outcome {
  if (status >= 200 && status < 300) return { kind: "sent" };
  if (status === 404 || status === 410) return { kind: "gone" };
  const problem = `the push service ${host} refused a notification (HTTP ${status}).`;
  if (status === 408 || status === 429 || status >= 500) {
    return { kind: "refused", problem, retryAfterMs: Number(headers["retry-after"]) * 1_000 || 0 };
  }
  const isToken = status === 401 || status === 403;
  const advice = isToken ? " Check push.contact and this machine's clock." : "";
  return { kind: "refused", problem: problem + advice };
}
