import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer as createHttp2Server } from "node:http2";
import { createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as grpc from "@grpc/grpc-js";
import { LIMITS, messageOf, ServerFrame } from "@parley/protocol";
import { ChatService } from "@parley/protocol/services";
import { afterEach, expect, test, vi } from "vitest";
import { ParleyClient } from "../src/index.ts";
import type { LinkEnd } from "../src/ports.ts";
import { closeClient, grpcTransport } from "../src/transports/grpc.ts";
import { ALICE, messageAt } from "./virtual-world.ts";

type SessionCall = grpc.ServerDuplexStream<Uint8Array, Uint8Array>;

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** A real gRPC server whose Session handler is given; answers with raw bytes. */
async function serve(
  onSession: (call: SessionCall) => void,
  credentials = grpc.ServerCredentials.createInsecure(),
): Promise<[string, grpc.Server]> {
  const server = new grpc.Server();
  const session = {
    ...ChatService.session,
    responseSerialize: (bytes: Uint8Array) => Buffer.from(bytes),
    requestDeserialize: (bytes: Buffer): Uint8Array => bytes,
    requestSerialize: (bytes: Uint8Array) => Buffer.from(bytes),
    responseDeserialize: (bytes: Buffer): Uint8Array => bytes,
  };
  server.addService({ session }, { session: onSession });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", credentials, (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  cleanups.push(() => server.forceShutdown());
  return [`127.0.0.1:${port}`, server];
}

function portOf(server: Pick<Server, "address">): number {
  const bound = server.address();
  return typeof bound === "object" && bound !== null ? bound.port : 0;
}

function frame(fields: Partial<ServerFrame>): Uint8Array {
  return ServerFrame.encode(messageOf(ServerFrame, { ...fields })).finish();
}

/** Answers a hello and commits every send. */
function chatty(nodeId: number, addresses: () => readonly string[]) {
  return (call: SessionCall) => {
    call.on("error", () => {});
    call.on("data", (bytes: Uint8Array) => {
      const { hello, requests } = ChatService.session.requestDeserialize(Buffer.from(bytes));
      if (hello !== undefined) {
        const nodes = addresses().map((address, at) => ({ id: at + 1, address, httpAddress: "" }));
        const view = {
          clusterId: "c",
          nodes,
          leaderId: 1,
          term: 1,
          hasQuorum: true,
          staleMs: 0,
          members: [],
        };
        const welcome = { protocolVersion: 1, nodeId, revision: 1, serverTimeMs: 0 };
        call.write(frame({ welcome: { ...welcome, account: ALICE, cluster: view } }));
      }
      for (const { id, op } of requests) {
        if (op?.$case !== "send") continue;
        const message = messageAt(id, op.value);
        call.write(frame({ replies: [{ id, result: send(message) }] }));
      }
    });
    call.on("end", () => call.end());
  };
}

function send(message: ReturnType<typeof messageAt>) {
  return { $case: "send", value: { message, replicas: nodeReplicas } } as const;
}
const nodeReplicas = 2;

function dial(address: string): Promise<{ end: LinkEnd; detail: string }> {
  return new Promise((resolve) => {
    const link = grpcTransport().dial(address, {
      onOpen: () => link.send(new Uint8Array(0)),
      onFrame: () => {},
      onEnd: (end, detail) => resolve({ end, detail }),
    });
    cleanups.push(() => link.close());
  });
}

test("P7: over real sockets, a send goes on at another server when the first one dies", async () => {
  const addresses: string[] = [];
  const [one, firstServer] = await serve(chatty(1, () => addresses));
  const [two] = await serve(chatty(2, () => addresses));
  addresses.push(one, two);
  const client = new ParleyClient({ servers: one, transport: grpcTransport(), token: "token" });
  cleanups.push(() => client.close());
  await client.start();
  expect((await client.send(1, "first")).message.body).toBe("first");
  expect(client.state).toMatchObject({ nodeId: 1, nodes: [one, two] });
  firstServer.forceShutdown();
  expect((await client.send(1, "second")).message.body).toBe("second");
  expect(client.state.nodeId).toBe(2);
});

test("no proxy of the environment stands between a client and its servers", async () => {
  for (const name of ["http_proxy", "https_proxy", "grpc_proxy"]) {
    vi.stubEnv(name, "http://127.0.0.1:1");
  }
  cleanups.push(() => vi.unstubAllEnvs());
  const [address] = await serve(chatty(1, () => [address]));
  const client = new ParleyClient({ servers: address, transport: grpcTransport(), token: "token" });
  cleanups.push(() => client.close());
  await client.start();
  expect((await client.send(1, "directly")).message.body).toBe("directly");
});

test("a refused connection is reported as such", async () => {
  const server: Server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const port = portOf(server);
  await new Promise((resolve) => server.close(resolve));
  expect(await dial(`127.0.0.1:${port}`)).toMatchObject({ end: "refused" });
});

test("an address may name gRPC's scheme, and a malformed one is refused like a dead one", async () => {
  const [address] = await serve((call) => call.end());
  for (const scheme of ["dns:///", "dns:", "ipv4:"]) {
    expect(await dial(scheme + address)).toMatchObject({ end: "closed" });
  }
  for (const bad of ["127.0.0.1:70000", "two words:7401", ":7401", "[::1"]) {
    expect(await dial(bad)).toEqual({ end: "refused", detail: "the address is not host:port" });
  }
});

test("the frames before a status arrive, however the two are packed", async () => {
  const sizes = [1, 0, 3 * 1024 * 1024, 70_000, 5].map((n) =>
    Math.min(n, LIMITS.serverFrameBytesMax),
  );
  const [address] = await serve((call) => {
    for (const size of sizes) call.write(new Uint8Array(size));
    call.end();
  });
  const got: number[] = [];
  const end = await new Promise((onEnd) => {
    grpcTransport().dial(address, {
      onOpen() {},
      onFrame: ({ length }) => got.push(length),
      onEnd,
    });
  });
  expect([end, got]).toEqual(["closed", sizes]);
});

test.each([
  [502, {}, "refused", "HTTP status 502"],
  [401, {}, "unauthenticated", "HTTP status 401"],
  [204, { "grpc-status": 16, "grpc-message": "who%3F" }, "unauthenticated", "who?"],
])("a proxy's answer %i ends the link with its reason", async (status, headers, end, detail) => {
  const { address, server } = await listen();
  server.on("request", (_, response) => response.writeHead(status, headers).end());
  expect(await dial(address)).toEqual({ end, detail });
});

/** Speaks HTTP/2 and nothing more; `open`: its connections. */
async function listen() {
  const server = createHttp2Server();
  const open = new Set<Socket>();
  let connections = 0;
  server.on("connection", (socket: Socket) => {
    connections += 1;
    open.add(socket);
    socket.once("close", () => open.delete(socket));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  cleanups.push(() => {
    for (const socket of open) socket.destroy();
    server.close();
  });
  return { address: `127.0.0.1:${portOf(server)}`, server, open, connections: () => connections };
}

test("a client whose node has died is closed, too", async () => {
  const { address, open } = await listen();
  const client = new grpc.Client(address, grpc.credentials.createInsecure());
  const state = () => client.getChannel().getConnectivityState(false);
  const { READY, SHUTDOWN } = grpc.connectivityState;
  await new Promise((resolve) => client.waitForReady(Date.now() + 20_000, resolve));
  expect(state()).toBe(READY);
  for (const socket of open) socket.destroy();
  await vi.waitFor(() => expect(state()).not.toBe(READY), { timeout: 20_000 });
  closeClient(client);
  await vi.waitFor(() => expect(state()).toBe(SHUTDOWN), { timeout: 20_000 });
});

test("a dial that is given up, at whatever moment, leaves no connection", async () => {
  const { address, open, connections } = await listen();
  for (let at = 0; at < 30; at += 1) {
    const link = grpcTransport().dial(address, {
      onOpen: () => link.close(),
      onFrame: () => {},
      onEnd: () => {},
    });
    // Some at once, some while it connects, some when it has.
    if (at % 3 > 0) await new Promise((resolve) => setTimeout(resolve, at / 3));
    link.close();
  }
  await vi.waitFor(() => expect(open.size).toBe(0), { timeout: 20_000 });
  expect(connections()).toBeGreaterThan(0);
});

test("a stream that ends with UNAUTHENTICATED says so", async () => {
  const [address] = await serve((call) => {
    call.on("error", () => {});
    call.emit("error", { code: grpc.status.UNAUTHENTICATED, details: "bad token" });
  });
  expect(await dial(address)).toEqual({ end: "unauthenticated", detail: "bad token" });
});

test("P11: a frame over the bound ends the link, not the process", async () => {
  const [address] = await serve((call) => {
    call.on("error", () => {});
    call.write(new Uint8Array(LIMITS.serverFrameBytesMax + 1));
  });
  expect(await dial(address)).toMatchObject({ end: "malformed" });
});

test("P11: a frame that can't be decoded makes the client go to another server", async () => {
  const addresses: string[] = [];
  const [garbage] = await serve((call) => {
    call.on("error", () => {});
    call.write(Uint8Array.of(0xff, 0xff, 0xff));
  });
  const [good] = await serve(chatty(2, () => addresses));
  addresses.push(garbage, good);
  const client = new ParleyClient({
    servers: [garbage, good],
    transport: grpcTransport(),
    token: "token",
    random: { int: () => 1, bytes: (length) => crypto.getRandomValues(new Uint8Array(length)) },
  });
  cleanups.push(() => client.close());
  await client.start();
  expect((await client.send(1, "hello")).message.body).toBe("hello");
  expect(client.state.nodeId).toBe(2);
  expect(client.state.problem).toContain("malformed");
});

test("P10: over TLS, a server that another authority vouches for, or for another host, is refused", async () => {
  const folder = await mkdtemp(join(tmpdir(), "parley-tls-"));
  cleanups.push(() => rm(folder, { recursive: true }));
  const certify = (name: string, host = "IP:127.0.0.1") => {
    const [key, cert] = [join(folder, `${name}.key`), join(folder, `${name}.pem`)];
    const request = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"];
    const names = ["-subj", "/CN=parley", "-addext", `subjectAltName=${host}`];
    execFileSync("openssl", [...request, "-nodes", "-keyout", key, "-out", cert, ...names], {
      stdio: "ignore",
    });
    return { key, cert };
  };
  const ours = certify("ours");
  const theirs = certify("theirs");
  const addresses: string[] = [];
  const serveAs = async ({ key, cert }: { key: string; cert: string }): Promise<string> => {
    const pair = { private_key: await readFile(key), cert_chain: await readFile(cert) };
    const credentials = grpc.ServerCredentials.createSsl(null, [pair]);
    return (
      await serve(
        chatty(1, () => addresses),
        credentials,
      )
    )[0];
  };
  const connect = async (address: string, ca: string): Promise<ParleyClient> => {
    const transport = grpcTransport({ tls: { ca: await readFile(ca) } });
    const client = new ParleyClient({ servers: address, transport, token: "token" });
    cleanups.push(() => client.close());
    await client.start();
    return client;
  };
  const address = await serveAs(ours);
  const trusting = await connect(address, ours.cert);
  expect((await trusting.send(1, "hello")).replicas).toBe(2);
  const elsewhere = certify("elsewhere", "IP:10.9.8.7");
  const doubts = [
    await connect(address, theirs.cert),
    // Vouched for, but for another host.
    await connect(await serveAs(elsewhere), elsewhere.cert),
  ];
  for (const doubting of doubts) {
    await expect
      .poll(() => doubting.state.problem, { timeout: 20_000 })
      .toMatch(/certificate|altnames/);
    expect(doubting.state.phase).toBe("connecting");
  }
});
