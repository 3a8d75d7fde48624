// etcd: each write puts a new key.
import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";
import { joinBytes, lengthDelimitedField } from "@parley/protocol";
import { freePorts, NODES, type Servers } from "../servers.ts";
import { type Contestant, leaderFirst, type Writers } from "./contestant.ts";
import { versionOf } from "./packages.ts";

const PUT = "/etcdserverpb.KV/Put";
/** Fields of PutRequest. */
const [KEY, VALUE] = [1, 2];

/** Three members with etcd's default settings. */
export async function startEtcd(servers: Servers): Promise<Contestant> {
  const urlOf = (port: number | undefined): string => `http://127.0.0.1:${port}`;
  const ports = await freePorts(NODES);
  const peers = (await freePorts(NODES)).map(urlOf);
  const cluster = peers.map((url, at) => `n${at}=${url}`).join(",");
  for (const [at, peer] of peers.entries()) {
    const client = urlOf(ports[at]);
    servers.start("etcd", [
      ...["--name", `n${at}`, "--data-dir", join(servers.dir, `n${at}`)],
      ...["--listen-client-urls", client, "--advertise-client-urls", client],
      ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
      ...["--initial-cluster", cluster],
    ]);
  }
  await servers.listening(ports);
  const urls = ports.map(urlOf);
  await servers.until("a leader", async () => (await leaderAmong(urls)) >= 0);
  return {
    name: `etcd ${versionOf("etcd")}`,
    durability: "synced on 2 of 3",
    connect: async () => connectWriters(leaderFirst(urls, await leaderAmong(urls))),
  };
}

async function leaderAmong(urls: readonly string[]): Promise<number> {
  const pages = urls.map(async (url) => (await fetch(`${url}/metrics`)).text());
  return (await Promise.all(pages)).findIndex((page) => page.includes("\netcd_server_is_leader 1"));
}

async function connectWriters(urls: readonly string[]): Promise<Writers> {
  const sessions = urls.map((url) => connect(url));
  for (const session of sessions) session.on("error", () => {});
  const run = Date.now().toString(36);
  let count = 0;
  const write = async (writer: number, text: string): Promise<void> => {
    const session = sessions[writer % sessions.length] as ClientHttp2Session;
    count += 1;
    const key = lengthDelimitedField(KEY, Buffer.from(`${run}/${count}`));
    await call(session, joinBytes([key, lengthDelimitedField(VALUE, Buffer.from(text))]));
  };
  // A member answers once there is a leader.
  for (const at of sessions.keys()) await write(at, "");
  return {
    write,
    [Symbol.asyncDispose]: async () => {
      for (const session of sessions) session.destroy();
    },
  };
}

/** One gRPC call without a library: the cheapest client that etcd can have here. */
function call(session: ClientHttp2Session, message: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    const stream = session.request({
      ":method": "POST",
      ":path": PUT,
      "content-type": "application/grpc",
      te: "trailers",
    });
    let status: unknown;
    stream.on("response", (headers) => (status ??= headers["grpc-status"]));
    stream.on("trailers", (headers) => (status ??= headers["grpc-status"]));
    stream.on("error", reject);
    stream.on("close", () => {
      if (status === "0") resolve();
      else reject(new Error(`etcd refused a write with status ${status}`));
    });
    stream.resume();
    const frame = Buffer.alloc(5 + message.length);
    frame.writeUInt32BE(message.length, 1);
    frame.set(message, 5);
    stream.end(frame);
  });
}
