// A server in this process with an owner, and clients for it.
import { ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { startServer } from "./running-server.ts";

export const PASSWORD = "correct horse";

export async function startCompany(yaml = "") {
  const server = await startServer(yaml);
  const clients: ParleyClient[] = [];
  const connect = async (token = "") => {
    const client = new ParleyClient({ servers: server.address, transport: grpcTransport(), token });
    clients.push(client);
    await client.start();
    return client;
  };
  const [owner, visitor] = [await connect(), await connect()];
  await owner.register({ username: "boss", password: PASSWORD });
  return {
    server,
    owner,
    visitor,
    connect,
    async member(username: string) {
      const client = await connect();
      await client.register({ username, password: PASSWORD });
      return client;
    },
    person: async (text: string) => (await owner.call("listPeople", { text })).people[0],
    async stop() {
      await Promise.all(clients.map((client) => client.close()));
      await server.stop();
    },
  };
}

export type Company = Awaited<ReturnType<typeof startCompany>>;
