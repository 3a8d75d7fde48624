// An error's id and values reach a client on every way, from the leader and from followers.
import { newSecret, ParleyClient } from "@parley/client";
import { webSocketTransport } from "@parley/client/browser";
import { grpcTransport } from "@parley/client/grpc";
import { BotTokenKind, RoomVisibility, Error as WireError } from "@parley/protocol";
import { expect, onTestFinished, test } from "vitest";
import { bufCurl, CALL_MS_MAX } from "../harness/buf-curl.ts";
import { DevCluster } from "../harness/dev-cluster.ts";

test("a refusal of the state machine has its id and values in sessions, calls and JSON", async () => {
  const cluster = await DevCluster.start(3);
  onTestFinished(() => cluster.destroy());
  const connect = async (options: ConstructorParameters<typeof ParleyClient>[0]) => {
    const client = new ParleyClient(options);
    onTestFinished(() => client.close());
    await client.start();
    return client;
  };
  const account = { username: "ann", password: "a long password" };
  const ann = await connect({ servers: cluster.addresses, transport: grpcTransport() });
  await ann.register(account);
  const visibility = RoomVisibility.ROOM_VISIBILITY_PUBLIC;
  const request = {
    roomId: (await ann.call("createRoom", { name: "lobby", visibility })).room?.id ?? 0,
    botId: (await ann.call("createBot", { name: "robo" })).account?.id ?? 0,
    kind: BotTokenKind.BOT_TOKEN_KIND_WEBHOOK,
    secret: newSecret(),
  };
  const message = "Add robo to the room first.";
  const reference = { id: "botRoom", values: [{ name: "name", text: "robo" }] };

  const origins = [1, 2, 3].map((id) => `http://${cluster.node(id).http}`);
  const tab = await connect({ servers: origins, transport: webSocketTransport({ secure: false }) });
  await tab.login(account);
  for (const client of [ann, tab]) {
    await expect(client.call("createBotToken", request)).rejects.toMatchObject({
      message,
      text: { id: "botRoom", values: { name: "robo" } },
    });
  }

  // These callers don't repeat a request by themselves, and a busy follower answers UNAVAILABLE.
  const authorization = `Bearer ${ann.token}`;
  const body = JSON.stringify(request);
  for (const origin of origins) {
    const headers = { authorization, "content-type": "application/json" };
    const post = () => fetch(`${origin}/v1/Chat/CreateBotToken`, { method: "POST", headers, body });
    await expect
      .poll(async () => (await post()).json())
      .toMatchObject({ error: { message, message_reference: reference } });
  }

  const method = `http://${cluster.addresses[0]}/parley.v1.Chat/CreateBotToken`;
  const errorOfCall = async () => {
    const flags = ["-v", "-H", `authorization: ${authorization}`, "-d", body];
    const { output } = await bufCurl([...flags, method]);
    const encoded = /parley-error-bin: (\S+)/i.exec(output)?.[1];
    return encoded ? WireError.decode(Buffer.from(encoded, "base64")) : { output };
  };
  await expect
    .poll(errorOfCall, { timeout: CALL_MS_MAX })
    .toMatchObject({ message, messageReference: reference });
});
