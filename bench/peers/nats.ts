// NATS: plain publish and subscribe through its own client. It stores nothing.
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { inTurn } from "../load.ts";
import { freePorts, NODES, type Servers } from "../servers.ts";
import type { Broadcaster, Writers } from "./contestant.ts";
import { versionOf } from "./packages.ts";

const SUBJECT = "room";

export async function startNats(servers: Servers): Promise<Broadcaster> {
  const ports = await startRouted(servers);
  return {
    name: `NATS ${versionOf("nats")}`,
    connect: (listeners, onText) => connectRoom(ports, listeners, onText),
  };
}

/** Three servers with routes to each other. Resolves with their ports for plain clients. */
export async function startRouted(
  servers: Servers,
  settingsOf?: (at: number) => readonly string[],
): Promise<number[]> {
  const ports = await freePorts(NODES);
  const routes = (await freePorts(NODES)).map((port) => `nats://127.0.0.1:${port}`);
  for (const [at, port] of ports.entries()) {
    servers.start("/usr/sbin/nats-server", [
      ...["--addr", "127.0.0.1", "--port", `${port}`, "--cluster_name", "bench"],
      ...["--cluster", inTurn(routes, at), "--routes", routes.join(",")],
      ...(settingsOf ? ["--config", servers.file(`nats-${at}.conf`, settingsOf(at))] : []),
    ]);
    await servers.listening([port]);
  }
  return ports;
}

async function connectRoom(
  ports: readonly number[],
  listeners: number,
  onText: (text: string) => void,
): Promise<Writers> {
  const dial = (at: number): Promise<NatsConnection> =>
    connect({ servers: `127.0.0.1:${inTurn(ports, at)}` });
  const writer = await dial(0);
  const links = [writer];
  while (links.length <= listeners) {
    const link = await dial(links.length);
    link.subscribe(SUBJECT, { callback: (_, message) => onText(message.string()) });
    await link.flush();
    links.push(link);
  }
  return {
    write: async (_, text) => writer.publish(SUBJECT, text),
    [Symbol.asyncDispose]: async () => {
      await Promise.all(links.map((link) => link.close()));
    },
  };
}
