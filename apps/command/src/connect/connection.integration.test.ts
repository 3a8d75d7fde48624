import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { startServer } from "../../../../tests/harness/running-server.ts";
import { askStatus } from "./cluster-client.ts";
import { savedSignIns } from "./saved-sign-ins.ts";
import { extendSignIn } from "./sign-in.ts";

test("a sign-in extends to a member, but not to a server that only claims its cluster", async () => {
  const server = await startServer();
  const claimant = createServer((socket) => {
    const onward = connect(server.port, "127.0.0.1").on("error", () => {});
    socket
      .on("error", () => {})
      .pipe(onward)
      .pipe(socket);
  });
  vi.stubEnv("XDG_STATE_HOME", server.folder);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    claimant.close();
    await server.stop();
  });
  await once(claimant.listen(0, "127.0.0.1"), "listening");
  const { clusterId } = await askStatus(server.address, { timeoutMs: 30_000 });
  const signIn = { username: "ann", token: "secret", token_revision: 1, seen_revision: 1 };
  savedSignIns().save({ ...signIn, cluster_id: clusterId, servers: [server.address] });
  const tokenFor = async (address: string) => {
    await extendSignIn({ server: [address], json: false, timeout: 60 });
    return savedSignIns().find([address])?.token;
  };
  expect(await tokenFor(`127.0.0.1:${(claimant.address() as AddressInfo).port}`)).toBeUndefined();
  expect(await tokenFor(`localhost:${server.port}`)).toBe("secret");
});
