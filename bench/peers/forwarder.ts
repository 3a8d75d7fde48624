// The least that a team could write instead of Parley's webhooks: it sends each body's text through
// the SDK, and checks nothing.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";

const [port, node = "", token = "", roomId] = process.argv.slice(2);
const client = new ParleyClient({ servers: node, transport: grpcTransport(), token });
await client.start();

createServer(async (request, response) => {
  const { text } = (await json(request)) as { text: string };
  await client.send(Number(roomId), text);
  response.end("ok");
}).listen(Number(port), "127.0.0.1");
