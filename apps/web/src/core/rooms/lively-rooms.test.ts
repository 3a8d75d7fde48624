import type { ParleyClient } from "@parley/client/browser";
import { expect, test } from "vitest";
import { firstRoom } from "./lively-rooms.ts";

function landing(...all: [name: string, memberCount: number, lastSeq: number][]) {
  const rooms = all.map(([name, memberCount, lastSeq], at) => ({
    id: at + 1,
    name,
    memberCount,
    lastSeq,
  }));
  return firstRoom({
    call: async (_: string, request: { public?: boolean }) => ({
      rooms: request.public ? rooms : [],
      nextPageToken: "",
    }),
  } as unknown as ParleyClient);
}

test("newcomers join #general if it is used, else where most people talk, and never an empty room", async () => {
  expect(await landing(["kitchen", 9, 50], ["general", 2, 1])).toBe(2);
  expect(await landing(["general", 9, 0], ["log", 2, 90_000], ["kitchen", 5, 20])).toBe(3);
  expect(await landing(["general", 9, 0])).toBe(0);
});
