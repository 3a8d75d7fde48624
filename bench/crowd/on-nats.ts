// The crowd on three NATS servers: a subject for each room, and nothing but the messages. No chat
// that also stores them, and knows who types and who has read, should expect to cost less.
import { wsconnect } from "@nats-io/transport-node";
import { inTurn } from "../load.ts";
import { startRouted } from "../peers/nats.ts";
import { versionOf } from "../peers/packages.ts";
import { freePorts, NODES } from "../servers.ts";
import { certify } from "./certificate.ts";
import { planCompany } from "./company.ts";
import type { Arrival, Person, Side } from "./person.ts";
import { type SocketOptions, socketsTrusting } from "./sockets.ts";

export function onNats(program: string, people: number): Side {
  const company = planCompany(people);
  const start: Side["start"] = async (servers) => {
    const { ca, certFile, keyFile } = certify(servers, program);
    const ports = await freePorts(NODES);
    await startRouted(servers, (at) => [
      "websocket {",
      `  listen: "127.0.0.1:${inTurn(ports, at)}"`,
      // The default of 2 s is too short while the people's process is busy.
      `  tls {cert_file: "${certFile}", key_file: "${keyFile}", timeout: 30}`,
      "}",
    ]);
    await servers.listening(ports);
    const sockets = socketsTrusting(ca);
    const urlOf = ({ employee }: Arrival): string =>
      `wss://127.0.0.1:${inTurn(ports, employee.accountId)}`;
    return { company, arrive: (arrival) => subscribe(urlOf(arrival), sockets, arrival) };
  };
  return { name: `NATS ${versionOf("nats")}`, start };
}

async function subscribe(url: string, sockets: SocketOptions, arrival: Arrival): Promise<Person> {
  const { employee, onFrame, onMessage, onError } = arrival;
  const link = await wsconnect({
    servers: url,
    ignoreClusterUpdates: true,
    reconnect: false,
    wsFactory: async () => {
      const socket = sockets.open(url).on("message", onFrame);
      return { socket: socket as unknown as WebSocket, encrypted: true };
    },
  });
  void link.closed().then(() => onError(new Error("NATS hung up")));
  for (const roomId of employee.roomIds) {
    link.subscribe(`room.${roomId}`, {
      callback: (error, message) => (error ? onError(error) : onMessage(message.string())),
    });
  }
  await link.flush();
  return {
    send: async (roomId, body) => link.publish(`room.${roomId}`, body),
    close: () => link.close(),
  };
}
