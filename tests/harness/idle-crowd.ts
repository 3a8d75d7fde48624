// Holds idle connections to a node, in a separate process with its own open-file limit. Arguments:
// port, count. Prints `open N` once connected, and `left N` when its input ends.
import { connect, type Socket } from "node:net";

const [port, count] = process.argv.slice(2).map(Number);
if (port === undefined || count === undefined) throw new Error("usage: idle-crowd PORT COUNT");

const AT_ONCE = 200;
/** The client preface and an empty SETTINGS frame (RFC 9113, section 3.4). */
const GREETING = Buffer.concat([
  Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "latin1"),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);

/** The headers of an 8-byte PING and its acknowledgement (6.7). */
const PING = Buffer.from([0, 0, 8, 6, 0, 0, 0, 0, 0]);
const PING_ANSWER = Buffer.from([0, 0, 8, 6, 1, 0, 0, 0, 0]);

/** Resolves when the node has answered with its own SETTINGS: the connection is served. */
function open(): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host: "127.0.0.1", port: port as number });
    socket.on("error", () => resolve(undefined));
    socket.once("close", () => resolve(undefined));
    socket.on("data", (bytes: Buffer) => {
      resolve(socket);
      // The node drops clients that ignore pings.
      const ping = bytes.indexOf(PING);
      if (ping < 0) return;
      const payload = ping + PING.length;
      socket.write(Buffer.concat([PING_ANSWER, bytes.subarray(payload, payload + 8)]));
    });
    socket.write(GREETING);
  });
}

const sockets: Socket[] = [];
for (let at = 0; at < count; at += AT_ONCE) {
  const batch = await Promise.all(
    Array.from({ length: Math.min(AT_ONCE, count - at) }, () => open()),
  );
  for (const socket of batch) if (socket !== undefined) sockets.push(socket);
}
const standing = () => sockets.filter((socket) => !socket.destroyed).length;
process.stdout.write(`open ${standing()}\n`);
process.stdin.resume();
process.stdin.once("end", () => {
  process.stdout.write(`left ${standing()}\n`, () => process.exit(0));
});
