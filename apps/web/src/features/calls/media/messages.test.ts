import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseAnnouncement, parseSignal } from "./messages.ts";

const sdp = "v=0\r\nm=audio 9\r\nm=video 9\r\nm=video 9\r\nm=application 9\r\n";
const offer = { kind: "offer", generation: 1, sdp };

test("a later release's fields are ignored", () => {
  expect(parseSignal(JSON.stringify({ ...offer, more: 1 }))).toEqual(offer);
  expect(parseAnnouncement('{"isMuted":true,"more":1}')).toMatchObject({ isMuted: true });
});

test("the media sections may come in any order", () => {
  const reordered = { ...offer, sdp: "m=application 9\r\nm=audio 0\r\nm=video 0\r\nm=video 0\r\n" };
  expect(parseSignal(JSON.stringify(reordered))).toEqual(reordered);
});

test.for([
  { sdp: `${sdp}m=video 9\r\n` },
  { sdp: "" },
  { sdp: 1 },
  { generation: "1" },
  { generation: 1.5 },
  { kind: "candidate" },
  { kind: "rollback" },
])("an offer with %j is ignored", (change) => {
  expect(parseSignal(JSON.stringify({ ...offer, ...change }))).toBeUndefined();
});

test("no text makes a parser throw", async () => {
  const damaged = fc
    .dictionary(fc.constantFrom("kind", "generation", "sdp", "isMuted"), fc.jsonValue())
    .map((change) => JSON.stringify({ ...offer, ...change }));
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json(), damaged), (text) => {
      parseSignal(text);
      parseAnnouncement(text);
    }),
  );
});
