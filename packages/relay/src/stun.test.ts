import * as fc from "fast-check";
import { assert, describe, expect, test } from "vitest";
import {
  Attribute,
  Class,
  decode,
  encodeAddress,
  encodeChannelData,
  encodeMessage,
  isSignedWith,
  longTermKey,
  Method,
  PacketSplitter,
  readAddress,
} from "./stun.ts";

const ID = Buffer.from("twelve bytes");
const KEY = Buffer.from("a key");
/** The test vectors of RFC 5769 (IETF), by section. */
const VECTORS: Record<string, string> = {
  "2.1": `
    00010058 2112a442 b7e7a701 bc34d686 fa87dfae 80220010 5354554e 20746573 7420636c 69656e74
    00240004 6e0001ff 80290008 932ff9b1 51263b36 00060009 6576746a 3a683676 59202020 00080014
    9aeaa70c bfd8cb56 781ef2b5 b2d3f249 c1b571a2 80280004 e57a3bcf`,
  "2.2": `
    0101003c 2112a442 b7e7a701 bc34d686 fa87dfae 8022000b 74657374 20766563 746f7220 00200008
    0001a147 e112a643 00080014 2b91f599 fd9e90c3 8c7489f9 2af9ba53 f06be7d7 80280004 c07d4c96`,
  "2.3": `
    01010048 2112a442 b7e7a701 bc34d686 fa87dfae 8022000b 74657374 20766563 746f7220 00200014
    0002a147 0113a9fa a5d3f179 bc25f4b5 bed2b9d9 00080014 a382954e 4be67bf1 1784c97c 8292c275
    bfe3ed41 80280004 c8fb0b4c`,
  "2.4": `
    00010060 2112a442 78ad3433 c6ad72c0 29da412e 00060012 e3839ee3 8388e383 aae38383 e382afe3
    82b90000 0015001c 662f2f34 39396b39 35346436 4f4c3334 6f4c3946 53547679 36347341 0014000b
    6578616d 706c652e 6f726700 00080014 f6702465 6dd64a3e 02b8e071 2e85c9a2 8ca89666`,
};
const hex = (text: string) => Buffer.from(text.replace(/\s/g, ""), "hex");
const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array));

function message(packet: Buffer) {
  const decoded = decode(packet);
  assert(decoded?.kind === "message");
  return decoded;
}

describe("the vectors of RFC 5769", () => {
  const vector = (section: string) => hex(VECTORS[section] ?? "");
  const password = Buffer.from("VOkJxbRl1RmTxUk/WvJxBt");

  test("2.1: a request has its integrity and its fingerprint", () => {
    const request = message(vector("2.1"));
    expect(request.type).toBe(Method.binding);
    expect(`${request.attributes.get(Attribute.username)}`).toBe("evtj:h6vY");
    expect(isSignedWith(request, password)).toBe(true);
    expect(decode(vector("2.1").fill(0, 24, 25))).toBeUndefined();
  });

  test.each([
    ["2.2", "192.0.2.1"],
    ["2.3", "2001:db8:1234:5678:11:2233:4455:6677"],
  ])("%s: a response maps to %s", (section, address) => {
    const response = message(vector(section));
    const mapped = { address, port: 32_853 };
    expect(response.type).toBe(Method.binding | Class.success);
    expect(isSignedWith(response, password)).toBe(true);
    expect(readAddress(response, Attribute.xorMappedAddress)).toEqual(mapped);
    expect(encodeAddress(mapped, response.transactionId)).toEqual(
      response.attributes.get(Attribute.xorMappedAddress),
    );
  });

  test("2.4: a request with a long-term credential is encoded to the same bytes", () => {
    const { type, transactionId, attributes } = message(vector("2.4"));
    const key = longTermKey({ username: "マトリックス", password: "TheMatrIX" }, "example.org");
    const unsigned = [...attributes].slice(0, -1);
    expect(encodeMessage(type, transactionId, unsigned, key)).toEqual(vector("2.4"));
  });
});

const REST = `2112a442 ${ID.toString("hex")}`;
test.each([
  ["nothing", ""],
  ["half a header", "00010000 2112a442"],
  ["no magic cookie", `00010000 00000000 ${ID.toString("hex")}`],
  ["a length beyond the end", `00010004 ${REST}`],
  ["a length without padding", `00010002 ${REST} 0006`],
  ["an attribute beyond the end", `00010008 ${REST} 00060005 61626364`],
  ["a wrong fingerprint", `00010008 ${REST} 80280004 00000000`],
  ["RTP", `80000000 ${REST}`],
  ["a channel's data beyond the end", "40000002 61"],
  ["too much data", `40000800 ${"61".repeat(0x800)}`],
])("%s is malformed", (_, text) => {
  expect(decode(hex(text))).toBeUndefined();
});

test("no bit of a signed message can change, and nothing can be appended", () => {
  const packet = encodeMessage(Method.refresh, ID, [[Attribute.username, Buffer.from("ann")]], KEY);
  for (let bit = 0; bit < packet.length * 8; bit += 1) {
    const changed = decode(
      Buffer.from(packet.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit % 8)) : byte))),
    );
    expect(changed?.kind === "message" && isSignedWith(changed, KEY)).toBe(false);
  }
  const longer = Buffer.concat([packet, hex("000d0004 00000000")]);
  longer.writeUInt16BE(longer.length - 20, 2);
  expect(isSignedWith(message(longer), KEY)).toBe(true);
  expect(message(longer).attributes.has(Attribute.lifetime)).toBe(false);
});

test("a stream gives the same packets, however it is cut", async () => {
  const packet = fc.oneof(
    bytes.map((data) => encodeChannelData(0x4001, data)),
    bytes.map((data) => encodeMessage(Method.send, ID, [[Attribute.data, data]])),
  );
  await fc.assert(
    fc.property(fc.array(packet), fc.integer({ min: 1, max: 70 }), (packets, size) => {
      const stream = Buffer.concat(packets);
      const splitter = new PacketSplitter();
      const found = [];
      for (let at = 0; at < stream.length; at += size)
        found.push(...splitter.split(stream.subarray(at, at + size)));
      expect(found).toEqual(packets);
    }),
  );
});
