// The floor: what Node and SQLite allow at best for Parley's design. See node.ts.
import { join } from "node:path";
import { grpcTransport } from "@parley/client/grpc";
import { framed, joinBytes } from "@parley/protocol";
import { inTurn } from "../load.ts";
import type { Contestant } from "../peers/contestant.ts";
import { freePorts, NODES, type Servers } from "../servers.ts";

const NODE = join(import.meta.dirname, "node.ts");

/** A session on each node carries all writers. */
export async function startFloor(servers: Servers): Promise<Contestant> {
  const [peerPort, ...ports] = await freePorts(1 + NODES);
  for (const [at, port] of ports.entries()) {
    servers.start(process.execPath, [NODE, `${at}`, `${port}`, `${peerPort}`]);
    if (at === 0) await servers.until("the leader", () => servers.output.includes("listening"));
  }
  await servers.listening(ports);
  return {
    name: "the floor",
    durability: "synced on 2 of 3",
    connect: async () => {
      const sessions = ports.map(openSession);
      return {
        write: (writer, text) => inTurn(sessions, writer).send(text),
        [Symbol.asyncDispose]: async () => {
          for (const session of sessions) session.close();
        },
      };
    },
  };
}

/** The texts of one turn share a frame. Answers come in order, and say nothing. */
function openSession(port: number): { send(text: string): Promise<void>; close(): void } {
  const texts: Uint8Array[] = [];
  const waiting: (() => void)[] = [];
  const link = grpcTransport().dial(`127.0.0.1:${port}`, {
    onOpen: () => {},
    onFrame: () => waiting.shift()?.(),
    onEnd: (_, detail) => {
      throw new Error(`the floor ended a session: ${detail}`);
    },
  });
  const flush = (): void => link.send(joinBytes(texts.splice(0)));
  return {
    send: (text) => {
      if (texts.push(framed(Buffer.from(text))) === 1) setImmediate(flush);
      return new Promise((resolve) => waiting.push(resolve));
    },
    close: link.close,
  };
}
