// A few signed-in people on one node. Ann owns the instance.
import type { Event, OperationName, RequestOf } from "@parley/protocol";
import { World } from "./server-world.ts";

export async function team(world?: World) {
  const home = world ?? (await World.upgraded());
  const join = (name: string) => person(home, name);
  return {
    world: home,
    join,
    ann: await join("ann"),
    bob: await join("bob"),
    cy: await join("cy"),
  };
}

async function person(world: World, name: string) {
  const { id, token } = await world.register(name);
  const call = <N extends OperationName>(operation: N, request: Partial<RequestOf<N>> = {}) =>
    world.call(operation, request, token);
  return {
    id,
    token,
    call,
    /** As "REASON subject". */
    async refusal<N extends OperationName>(operation: N, request: Partial<RequestOf<N>>) {
      const { reason, subject } = await world.failure(world.start(operation, request, token));
      return `${reason} ${subject}`.trim();
    },
    async room(roomName: string, visibility: 1 | 2, ...usernames: string[]) {
      const roomId = (await call("createRoom", { name: roomName, visibility })).room?.id ?? 0;
      for (const username of usernames) await call("inviteMember", { roomId, username });
      return roomId;
    },
    say: (roomId: number, body: string) => call("send", { roomId, body, clientMessageId: body }),
    quit: () => call("deleteAccount", { password: `${name}-password` }),
    /** Subscribes from now on. The result gives the events of this kind so far. */
    async listen(kind: NonNullable<Event["event"]>["$case"]) {
      const client = world.connect();
      client.hello({
        token,
        subscribe: true,
        allEvents: true,
        afterRevision: world.log.appliedRevision,
      });
      await world.clock.advance(100);
      return async () => {
        await world.clock.advance(100);
        return client.events.flatMap(({ event }) => (event?.$case === kind ? [event.value] : []));
      };
    },
  };
}

/** A PNG's header, and a chunk of zeros in place of pixels. */
export function png(width: number, height = width, length = 64): Uint8Array {
  const bytes = Buffer.alloc(length);
  bytes.write("\x89PNG\r\n\x1a\n\0\0\0\rIHDR", "latin1");
  bytes.writeUInt32BE(width, 16);
  bytes.writeUInt32BE(height, 20);
  bytes.writeUInt32BE(length - 45, 33);
  bytes.write("IDAT", 37);
  return new Uint8Array(bytes);
}
