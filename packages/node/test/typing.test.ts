// Who types, between nodes: over the peer streams, to members alone, whichever node they are on.
import { RoomVisibility } from "@parley/protocol";
import { afterEach, expect, test } from "vitest";
import { LocalCluster } from "./local-cluster.ts";

let cluster: LocalCluster;
afterEach(() => cluster.close());

type Listener = Awaited<ReturnType<LocalCluster["listen"]>>;

function typistsOf({ frames }: Listener): string[] {
  return frames.flatMap(({ typists }) => typists.map(({ username }) => username));
}

/** Like all that is ephemeral it may be lost: it is said again, as people go on typing. */
async function saysUntil(who: Listener, roomId: number, seen: () => boolean) {
  const typing = setInterval(() => who.say({ typing: { roomId } }), 20);
  try {
    await expect.poll(seen).toBe(true);
  } finally {
    clearInterval(typing);
  }
}

test("it reaches the members on other nodes, and nobody else there", async () => {
  cluster = await LocalCluster.upgraded();
  const [ann, bob, eve] = await Promise.all([
    cluster.register(1, "ann"),
    cluster.register(2, "bob"),
    cluster.register(3, "eve"),
  ]);
  const visibility = RoomVisibility.ROOM_VISIBILITY_PUBLIC;
  const { room } = await cluster.call(1, "createRoom", { name: "attic", visibility }, ann);
  const roomId = room?.id ?? 0;
  await cluster.call(2, "joinRoom", { roomId }, bob);
  const [there, stranger, here] = await Promise.all([
    cluster.listen(2, bob),
    cluster.listen(2, eve),
    cluster.listen(1, ann),
  ]);

  await saysUntil(here, roomId, () => typistsOf(there).includes("ann"));
  await saysUntil(there, roomId, () => typistsOf(here).includes("bob"));
  stranger.say({ typing: { roomId } });
  await cluster.call(3, "joinRoom", { roomId }, eve);
  await saysUntil(stranger, roomId, () => typistsOf(here).includes("eve"));
  await expect.poll(() => typistsOf(there)).toEqual(["ann", "eve"]);
  expect(typistsOf(here)).toEqual(["bob", "eve"]);
  // Of what was said before she came in she has seen nothing, and of herself nothing either.
  expect(typistsOf(stranger)).toEqual([]);
});
