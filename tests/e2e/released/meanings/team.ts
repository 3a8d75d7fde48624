// A small team on a real server, for the input that servers read.
import { type ServiceError, status } from "@grpc/grpc-js";
import { LIMITS } from "@parley/protocol";
import type { Release } from "../../../harness/program-before.ts";
import { Stranger } from "../../../harness/stranger.ts";
import { LoneServer, PASSWORD } from "../lone-server.ts";
import { idOf } from "../sample.ts";
import { REFUSED } from "./compare.ts";

const CALLS_AT_ONCE = LIMITS.searchesPerAccountMax;
const DISPLAY_NAMES = { ada: "Ada", bob: "Bob Green", "bob.lee": "Tom Lee", zoë: "Zoë" };

export interface Team {
  /** Signed in as Ada, the owner. */
  readonly client: Stranger;
  /** By account id. */
  readonly usernames: ReadonlyMap<number, string>;
  /** Of #lobby, which has everybody. */
  readonly roomId: number;
}

export async function withTeam<T>(
  release: Release | undefined,
  use: (team: Team) => Promise<T>,
): Promise<T> {
  await using server = await LoneServer.create();
  await server.start(release);
  const client = new Stranger(server.address);
  try {
    const usernames = new Map<number, string>();
    for (const [username, display_name] of Object.entries(DISPLAY_NAMES)) {
      const { token, account } = await client.chat("Register", {
        username,
        display_name,
        password: PASSWORD,
      });
      client.token ||= String(token);
      usernames.set(idOf(account), username);
    }
    const roomId = idOf((await client.chat("CreateRoom", { name: "lobby", visibility: 1 })).room);
    for (const username of Object.keys(DISPLAY_NAMES).slice(1)) {
      await client.chat("InviteMember", { room_id: roomId, username });
    }
    return await use({ client, usernames, roomId });
  } finally {
    client.close();
  }
}

/** An error that is not about the input fails the test. */
function toRefusal(error: ServiceError): typeof REFUSED {
  if (error.code === status.INVALID_ARGUMENT || error.code === status.NOT_FOUND) return REFUSED;
  throw error;
}

export async function readInBatches<I>(
  inputs: readonly I[],
  ask: (input: I) => Promise<unknown>,
): Promise<unknown[]> {
  const meanings: unknown[] = [];
  for (let at = 0; at < inputs.length; at += CALLS_AT_ONCE) {
    const batch = inputs.slice(at, at + CALLS_AT_ONCE);
    meanings.push(...(await Promise.all(batch.map((input) => ask(input).catch(toRefusal)))));
  }
  return meanings;
}
