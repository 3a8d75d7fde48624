// A server whose owner, Ann, imports and exports with the real command.
import { join } from "node:path";
import type { ParleyClient } from "@parley/client";
import { expect, onTestFinished } from "vitest";
import { signedUp } from "../apps/workspace.ts";
import { pooledParley } from "../harness/command-pool.ts";
import { startServer } from "../harness/running-server.ts";
import { writeZip } from "../harness/slack-export.ts";

export async function home() {
  const server = await startServer();
  onTestFinished(async () => {
    await server.stop();
    expect(server.fatal()).toBeUndefined();
  });
  const { folder, address } = server;
  const person = async (name: string) => {
    const client = await signedUp([address], name);
    onTestFinished(() => client.close());
    return client;
  };
  const ann = await person("ann");
  const run = (line: string, { token } = ann) =>
    pooledParley(line.split(" "), {
      cwd: folder,
      env: { XDG_STATE_HOME: folder, PARLEY_SERVER: address, PARLEY_TOKEN: token, NO_COLOR: "1" },
    });
  const json = async (line: string, as = ann) => {
    const { code, stdout, output } = await run(`${line} --json`, as);
    expect(code, output).toBe(0);
    return JSON.parse(stdout);
  };
  const zip = (name: string, files: object) => writeZip(join(folder, name), Object.entries(files));
  return { ann, folder, person, run, json, zip };
}

/** Of one of the account's rooms. A conversation goes by its other people. */
export async function roomOf(client: ParleyClient, name: string) {
  const { rooms } = await client.call("listRooms", {});
  const room = rooms.find((one) => (one.name || one.peer?.username) === name);
  if (room === undefined) throw new Error(`There is no room ${name}.`);
  const { messages } = await client.call("history", { roomId: room.id, limit: 200 });
  return { ...room, messages, bodies: messages.map(({ body }) => body) };
}
