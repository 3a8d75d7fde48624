// The client for one push service (RFC 8030). It follows no redirects.
import { createHmac } from "node:crypto";
import { encryptNotification, vapidHeaders } from "@block65/webcrypto-web-push";
import type { DuePush, DuePushes } from "@parley/chat";
import pLimit from "p-limit";
import type { PushConfig } from "../config/load.ts";
import { HttpClient } from "../outgoing/client.ts";
import { allowanceOf, isPlaceholder } from "./guard.ts";
import { failureOf, type Outcome, outcomeOf } from "./outcome.ts";

const REQUESTS_MAX = 16;
/** How long the service keeps a push for a device that is offline. */
const TTL_SECONDS = 24 * 60 * 60;
/** A notice stays true for longer. This is the most that FCM allows. */
const NOTICE_TTL_SECONDS = 28 * TTL_SECONDS;
const BODY_BYTES_MAX = 2_048;
/** Apple asks senders not to sign a new token more often. */
export const SERVICE_LIFE_MS = 60 * 60 * 1_000;

const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString("base64url");

export class PushService {
  /** Each service has its own slots, so a slow one delays no other. */
  readonly limit = pLimit(REQUESTS_MAX);
  readonly createdAtMs = performance.now();
  loggedAtMs = Number.NEGATIVE_INFINITY;
  readonly #http: HttpClient;
  readonly #config: PushConfig;
  readonly #keys: DuePushes["keys"];
  #token: ReturnType<typeof vapidHeaders> | undefined;

  constructor(config: PushConfig, keys: DuePushes["keys"]) {
    this.#config = config;
    this.#keys = keys;
    this.#http = new HttpClient({
      chosenBy: allowanceOf(config.allowed),
      timeoutMs: config.timeoutMs,
      // The status stands even if the body is cut off, or endless.
      bodyBytesMax: BODY_BYTES_MAX,
      takesBeginning: true,
    });
  }

  /** One attempt. Never rejects. */
  async send(push: DuePush): Promise<Outcome> {
    const url = URL.parse(push.to.endpoint);
    if (url === null || isPlaceholder(url)) return { kind: "gone" };
    const sealed = await this.#seal(url, push).catch(() => undefined);
    if (sealed === undefined) {
      return { kind: "gone", problem: "dropped a push subscription with invalid keys" };
    }
    return await this.#http.request(url, { method: "POST", ...sealed }).then(
      (answer) => outcomeOf(url, answer),
      (cause) => failureOf(url, cause),
    );
  }

  /** Undefined if the service answers at all. */
  async probe(url: URL): Promise<Outcome | undefined> {
    if (isPlaceholder(url)) return undefined;
    return await this.#http.request(url, { method: "HEAD" }).then(
      () => undefined,
      (cause) => failureOf(url, cause),
    );
  }

  async #seal(url: URL, { to, notice, topic, payload }: DuePush) {
    const keys = { p256dh: base64(to.p256dh), auth: base64(to.auth) };
    const subscription = { endpoint: to.endpoint, expirationTime: null, keys };
    // Firefox on Android can't receive a push that is padded to 4 KiB.
    const body = await encryptNotification(subscription, Buffer.from(payload), { pad: false });
    this.#token ??= vapidHeaders(subscription, {
      subject: this.#config.contact,
      publicKey: base64(this.#keys.publicKey),
      privateKey: base64(this.#keys.privateKey),
    });
    const headers: Record<string, string> = {
      ...(await this.#token).headers,
      "content-encoding": "aes128gcm",
      "content-type": "application/octet-stream",
      ttl: String(notice === undefined ? TTL_SECONDS : NOTICE_TTL_SECONDS),
      urgency: "high",
    };
    // FCM delays pushes that have a topic, and stores only four of them.
    if (!isFcm(url)) {
      // The key hides who is in the same room.
      headers.topic = createHmac("sha256", to.auth).update(topic).digest("hex").slice(0, 32);
    }
    return { headers, body };
  }
}

/** Chrome's addresses are on several of Google's hosts. */
export function isFcm({ hostname, pathname }: URL): boolean {
  return /\.google(apis)?\.com$/.test(hostname) || pathname.startsWith("/fcm/");
}
