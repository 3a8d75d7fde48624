// Nothing here opens a connection or asks a name server.
import { createECDH } from "node:crypto";
import type { DuePush } from "@parley/chat/notifications";
import type { PushConfig } from "@parley/config";
import { HttpClient } from "@parley/platform/outgoing";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { usableContact } from "./contact.ts";
import { outcomeOf } from "./outcome.ts";
import { isFcm, WebPushServices } from "./services.ts";

const ADDRESS = new URL("https://push.example/send/secret");
const outcome = (status: number, headers: Record<string, string> = {}, body = "") =>
  outcomeOf(ADDRESS, { url: ADDRESS, status, headers, body: Buffer.from(body, "latin1") });

test("FCM is known on all its hosts", () => {
  const at = (hosts: string) => hosts.split(" ").map((host) => isFcm(new URL(`https://${host}/`)));
  expect(at("fcm.googleapis.com jmt17.google.com")).toEqual([true, true]);
  expect(at("web.push.apple.com notgoogle.com")).toEqual([false, false]);
});

test.each([
  [406, { "retry-after": "900" }, 900_000],
  [429, {}, 0],
  [429, { "retry-after": "soon" }, 0],
  [503, { "retry-after": "Mon, 01 Jan 2001 10:01:00 GMT" }, 0],
  [
    503,
    { "retry-after": "Mon, 01 Jan 2001 10:01:00 GMT", date: "Mon, 01 Jan 2001 10:00:00 GMT" },
    60_000,
  ],
  [400, { "retry-after": "1" }, undefined],
])("%i with %j is tried again after %s ms", (status, headers, afterMs) => {
  expect(outcome(status, headers).retryAfterMs).toBe(afterMs);
});

test.each([
  [{}, '{"reason":"BadJwtToken"}', "BadJwtToken"],
  [{}, '{"code": 401, "error": "Unauthorized", "message": "Token expired"}', "Token expired"],
  [{}, "the key does not match\n", "the key does not match"],
  [{ "x-wns-status": "appthrottled" }, "", "appthrottled"],
  [{}, `<p>No /send/secret\r\nfor ${"t".repeat(40)}</p>`, "No /... for ..."],
])("the service's reason is logged: %j %j", (headers, body, reason) => {
  expect(outcome(403, headers, body).problem).toContain(`(HTTP 403: ${reason}). Check`);
});

test("any answer gives one short line without the address, and a delay that is a number", async () => {
  const bytes = fc.uint8Array().map((all) => Buffer.from(all).toString("latin1"));
  const piece = fc.oneof(bytes, fc.constantFrom(ADDRESS.href, '"reason":"'));
  const text = fc.array(piece, { maxLength: 60, size: "max" }).map((all) => all.join(""));
  const property = fc.property(text, fc.string(), (body, after) => {
    const { problem, retryAfterMs } = outcome(503, { "retry-after": after }, body);
    expect(problem).toMatch(/^[ -~]{1,300}$/);
    expect(problem).not.toContain("secret");
    expect(retryAfterMs).toBeGreaterThanOrEqual(0);
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

test("a contact that is not on a public domain is replaced, with a warning", () => {
  const hosts = "localhost 127.0.0.1 10.0.0.1 [::1] node1 nas.local. a.parley.svc chat.Internal";
  for (const given of [...hosts.split(" ").map((host) => `https://${host}`), "mailto:a@b.lan"]) {
    const { contact, warning } = usableContact(given);
    expect(contact).toBe("mailto:nobody@example.com");
    expect(warning).toContain(given);
  }
  for (const contact of ["https://chat.example.org/about", "mailto:a@example.org?subject=a@b"]) {
    expect(usableContact(contact)).toEqual({ contact });
  }
});

test("a failure of the cluster's own signature ends no subscription, and is not kept", async () => {
  const answer = { url: ADDRESS, status: 201, headers: {}, body: Buffer.alloc(0) };
  vi.spyOn(HttpClient.prototype, "request").mockResolvedValue(answer);
  onTestFinished(() => void vi.restoreAllMocks());
  const pair = createECDH("prime256v1");
  pair.setPrivateKey(Buffer.alloc(32, 1));
  const keys = { id: 1, publicKey: pair.getPublicKey(), privateKey: pair.getPrivateKey() };
  const services = new WebPushServices({ contact: "mailto:a@example.org" } as PushConfig);
  const send = (p256dh: Uint8Array) => {
    const to = { endpoint: ADDRESS.href, p256dh, auth: new Uint8Array(16) } as DuePush["to"];
    return services.send({ to, messageId: 1, topic: "room", payload: "{}" }, keys);
  };
  vi.spyOn(crypto.subtle, "sign").mockImplementation(async (algorithm, key, data) => {
    if (key.algorithm.name === "ECDSA") throw new Error("out of memory");
    return await SubtleCrypto.prototype.sign.call(crypto.subtle, algorithm, key, data);
  });
  expect.soft(await send(keys.publicKey)).toMatchObject({ result: "refused", retryAfterMs: 0 });
  vi.mocked(crypto.subtle.sign).mockRestore();
  expect(await send(keys.publicKey)).toEqual({ result: "sent" });
  expect(await send(new Uint8Array(65))).toMatchObject({ result: "gone" });
});
