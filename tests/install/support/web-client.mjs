// Talks to an origin as its page would. Sends each `{"send": text}`, and answers with its number.
import { createInterface } from "node:readline";
import { ParleyClient, webSocketTransport } from "@parley/client/browser";

const [origin, setupToken = ""] = process.argv.slice(2);
const open = (url) => new WebSocket(url, { headers: { origin } });
const transport = webSocketTransport({ secure: true, open });
const client = new ParleyClient({ servers: origin, transport });

async function enter() {
  await client.start();
  await client.register({ username: "ann", password: "a long password", setupToken });
  return client.call("createRoom", { name: "attic", visibility: 1 });
}

const entered = enter();
createInterface({ input: process.stdin })
  .on("line", async (line) => {
    const { room } = await entered;
    const { message } = await client.send(room.id, JSON.parse(line).send);
    console.log(JSON.stringify({ result: message.seq }));
  })
  .on("close", () => process.exit());
