// tests/browser/cluster/front-door.test.ts has a real authority, which knows no rate limits.

import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";
import { ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { listenOn } from "@parley/platform/listen";
import { askServerIdentity } from "@parley/platform/server-identity";
import { JoinRequest } from "@parley/protocol";
import { handshake } from "@parley/tls";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../../../../tests/harness/ports.ts";
import { startServer } from "../../../../tests/harness/running-server.ts";
import { TestAuthority } from "../../../../tests/harness/test-authority.ts";
import { askNode } from "../../../command/src/connect/cluster-client.ts";
import { PEER_PREFACE } from "../grpc/gate.ts";
import { isDue, loaded } from "./certificates.ts";
import { type Issued, NOTHING_ISSUED, Orders } from "./orders.ts";

const DOMAIN = "chat.example.org";
const DAY_MS = 24 * 60 * 60 * 1_000;

test("a cluster from one file serves its own certificate, also to gRPC, and reloads it", async () => {
  const [inner, outer] = [await TestAuthority.make(), await TestAuthority.make("outer")];
  const port = await freePort();
  const plainPort = await freePort();
  const renew = async (folder: string) => {
    const { certificate, key } = await outer.sign("node", "1", { hosts: [DOMAIN, `*.${DOMAIN}`] });
    writeFileSync(join(folder, "own.crt"), certificate);
    writeFileSync(join(folder, "own.key"), key);
    return certificate.trim();
  };
  const files = "certificate_file: own.crt, key_file: own.key";
  const yaml = `https: {domain: ${DOMAIN}, port: ${port}, redirect_port: ${plainPort}, ${files}}`;
  const server = await startServer(yaml, "127.0.0.1", async (folder) => {
    await inner.equip(join(folder, "certs"), [1]);
    await renew(folder);
  });
  onTestFinished(() => server.stop());
  const shown = async () => {
    const met = await handshake(`127.0.0.1:${port}`, { servername: DOMAIN, ca: outer.ca }, 20_000);
    return typeof met === "string" ? met : (met.errorCode ?? met.certificate?.toString().trim());
  };
  const renewed = await renew(server.folder);
  await expect.poll(shown).toBe(renewed);

  const transport = grpcTransport({ tls: { ca: outer.ca, serverName: DOMAIN } });
  const client = new ParleyClient({ servers: `https://127.0.0.1:${port}`, transport });
  onTestFinished(() => client.close());
  await client.start();
  await client.online();
  expect(client.state.nodes).toContain(`https://n1.${DOMAIN}:${port}`);

  const identity = { kind: "server", clusterId: client.cluster?.clusterId, nodeId: 1 };
  const ask = (protocol: "http" | "https", port: number) =>
    askServerIdentity({ protocol, address: "127.0.0.1", port, name: DOMAIN }, 20_000);
  expect([await ask("https", port), await ask("http", plainPort)]).toEqual([identity, identity]);

  // P10: that port lets in no peer, and no new server.
  const options = { tls: { ca: outer.ca, serverName: DOMAIN }, timeoutMs: 20_000 };
  const joining = askNode(`127.0.0.1:${port}`, "join", JoinRequest.decode(Buffer.of()), options);
  await expect(joining).rejects.toThrow("only at a member's gRPC port");
  const asPeer = connect({
    port,
    servername: DOMAIN,
    ca: outer.ca,
    ALPNProtocols: ["h2"],
    host: "127.0.0.1",
  });
  asPeer.write(PEER_PREFACE);
  expect(await text(asPeer).catch(() => "")).toBe("");

  writeFileSync(join(server.folder, "own.key"), "half a key");
  await expect.poll(() => server.log.join(), { timeout: 90_000 }).toContain("can't be used");
  expect(await shown()).toBe(renewed);
});

test("a certificate is due with a third of its time left", async () => {
  const pair = await (await TestAuthority.make()).sign("node", "1", { validity: { days: 90 } });
  const { certificate } = loaded({ cert: pair.certificate, key: pair.key });
  expect([59, 61].map((days) => isDue(certificate, Date.now() + days * DAY_MS))).toEqual([
    false,
    true,
  ]);
});

test("failed orders pause for longer, and a rate limit holds for the next leader too", async () => {
  let [nowMs, asked, headers] = [Date.now(), 0, {}];
  const authority = createServer((_, response) => {
    asked += 1;
    response.writeHead("retry-after" in headers ? 429 : 503, headers).end();
  });
  onTestFinished(() => void authority.close());
  const directory = `http://127.0.0.1:${await listenOn(authority, { host: "127.0.0.1", port: 0 })}`;
  const issued = {
    value: NOTHING_ISSUED,
    change: async (change: (before: Issued) => Issued) => (issued.value = change(issued.value)),
  };
  const parts = { acme: { directory, retry: 900 }, issued, names: () => ["localhost"] };
  const turn = { host: { clock: { wallMs: () => nowMs } }, warn() {}, count() {} };
  /** Each step is another leader's. */
  const secondsToNextOrder = async () => {
    const [before, fromMs] = [asked, nowMs];
    for (; asked === before; nowMs += 1_000) await new Orders(parts as never, turn as never).step();
    nowMs -= 1_000;
    return (nowMs - fromMs) / 1_000;
  };
  for (const seconds of [0, 10, 60, 900]) expect(await secondsToNextOrder()).toBe(seconds);
  headers = { "retry-after": "7200" };
  for (const seconds of [900, 7_200]) expect(await secondsToNextOrder()).toBe(seconds);
  expect(issued.value.attempts.localhost?.problem).toContain("answered 429");
});
