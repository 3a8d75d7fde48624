// The client for one push service (RFC 8030). It follows no redirects.
import { createHmac } from "node:crypto";
import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { Agent, request } from "node:https";
import { isIP, type LookupFunction } from "node:net";
import { encryptNotification, vapidHeaders } from "@block65/webcrypto-web-push";
import type { DuePush, DuePushes } from "@parley/chat";
import pLimit from "p-limit";
import type { PushConfig } from "../config/load.ts";
import { checkedAddresses, isPlaceholder } from "./guard.ts";
import { type Answer, failureOf, type Outcome, outcomeOf } from "./outcome.ts";

const REQUESTS_MAX = 16;
/** How long the service keeps a push for a device that is offline. */
const TTL_SECONDS = 24 * 60 * 60;
/** A notice stays true for longer. This is the most that FCM allows. */
const NOTICE_TTL_SECONDS = 28 * TTL_SECONDS;
const BODY_BYTES_MAX = 2_048;
const IDLE_SOCKET_MS = 30_000;
/** Apple asks senders not to sign a new token more often. */
export const SERVICE_LIFE_MS = 60 * 60 * 1_000;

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
    if (url === null || isPlaceholder(url)) return { kind: "gone" };
    const sealed = await this.#seal(url, push).catch(() => undefined);
    if (sealed === undefined) {
      return { kind: "gone", problem: "dropped a push subscription with invalid keys" };
    }
    return await this.#request("POST", url, sealed.headers, sealed.body).then(
      (answer) => outcomeOf(url, answer),
      (cause) => failureOf(url, cause),
    );
  }

  /** Undefined if the service answers at all. */
  async probe(url: URL): Promise<Outcome | undefined> {
    if (isPlaceholder(url)) return undefined;
    return await this.#request("HEAD", url, {}).then(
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
    const headers: OutgoingHttpHeaders = {
      ...(await this.#token).headers,
      "content-encoding": "aes128gcm",
      "content-type": "application/octet-stream",
      ttl: notice === undefined ? TTL_SECONDS : NOTICE_TTL_SECONDS,
      urgency: "high",
    };
    // FCM delays pushes that have a topic, and stores only four of them.
    if (!isFcm(url)) {
      // The key hides who is in the same room.
      headers.topic = createHmac("sha256", to.auth).update(topic).digest("hex").slice(0, 32);
    }
    return { headers, body };
  }

  async #request(method: string, url: URL, headers: OutgoingHttpHeaders, body?: Uint8Array) {
    const checked = await checkedAddresses(url, this.#config.allowed);
    // Resolving again could give another answer.
    const addresses = checked.map((address) => ({ address, family: isIP(address) }));
    const lookup: LookupFunction = (_host, _options, found) => setImmediate(found, null, addresses);
    const signal = AbortSignal.timeout(this.#config.timeoutMs);
    const connection = { agent: this.#agent, autoSelectFamily: true, lookup, signal };
    return await new Promise<Answer>((resolve, reject) => {
      request(url, { ...connection, method, headers }, (response) => resolve(answerOf(response)))
        .on("error", reject)
        .on("close", () => reject(new Error("connection closed")))
        .end(body);
    });
  }
}

/** Never rejects: the status stands even if the body is cut off, or endless. */
async function answerOf(response: IncomingMessage): Promise<Answer> {
  const { statusCode: status = 0, headers } = response;
  let body = "";
  try {
    for await (const text of response.setEncoding("latin1")) {
      body += text;
      if (body.length >= BODY_BYTES_MAX) break;
    }
  } catch {
    // What has arrived will do.
  }
  return { status, headers, body: body.slice(0, BODY_BYTES_MAX) };
}

/** Chrome's addresses are on several of Google's hosts. */
export function isFcm({ hostname, pathname }: URL): boolean {
  return /\.google(apis)?\.com$/.test(hostname) || pathname.startsWith("/fcm/");
}
