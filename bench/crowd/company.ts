// The accounts and rooms of a company. Everybody is in the first room. The others have from three
// people to a quarter of all, by Zipf's law, which gives a person about ten rooms.
import { ParleyClient, RoomVisibility } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import type { Cluster } from "../cluster.ts";
import { inParallel, inTurn } from "../load.ts";
import { seeded, textOfWords } from "../texts.ts";

const AT_ONCE = 64;
const PASSWORD = "benchmark-password";

export interface Employee {
  readonly accountId: number;
  readonly token: string;
  /** The room of all comes first. */
  readonly roomIds: readonly number[];
}

/** The same number of people always gives the same rooms. Each has said something in each. */
export async function foundCompany(cluster: Cluster, people: number): Promise<Employee[]> {
  await cluster.skipPasswordHashing();
  const transport = grpcTransport({ tls: { ca: cluster.ca } });
  const signUp = async (turn: number, username: string): Promise<ParleyClient> => {
    const client = new ParleyClient({ servers: inTurn(cluster.addresses, turn), transport });
    await client.start();
    await client.register({ username, password: PASSWORD });
    return client;
  };
  const owner = await signUp(0, "owner");
  const visibility = RoomVisibility.ROOM_VISIBILITY_PUBLIC;
  const roomsOf = Array.from({ length: people }, (): number[] => []);
  const rooms = await inParallel(membersOfRooms(people), AT_ONCE, async (members, at) => {
    const { room } = await owner.call("createRoom", { name: `room-${at}`, visibility });
    return { roomId: room?.id ?? 0, members };
  });
  for (const { roomId, members } of rooms) for (const at of members) roomsOf[at]?.push(roomId);
  await owner.close();
  return inParallel(roomsOf, AT_ONCE, async (roomIds, at) => {
    const client = await signUp(at, `person-${at}`);
    await Promise.all(roomIds.map((roomId) => client.call("joinRoom", { roomId })));
    await Promise.all(roomIds.map((roomId) => client.send(roomId, textOfWords(12))));
    const employee = { accountId: client.account?.id ?? 0, token: client.token, roomIds };
    await client.close();
    return employee;
  });
}

function membersOfRooms(people: number): Set<number>[] {
  const random = seeded(people);
  return Array.from({ length: Math.ceil(people / 2) }, (_, rank) => {
    const size = Math.min(people, rank === 0 ? people : Math.max(3, people / 4 / rank ** 0.6));
    const members = new Set<number>();
    while (members.size < size) members.add(Math.floor(random() * people));
    return members;
  });
}
