import * as fc from "fast-check";
import { assert, beforeEach, describe, expect, test } from "vitest";
import { ALLOCATIONS_MAX, Allocations, PARTICIPANT_ALLOCATIONS_MAX } from "./allocations.ts";
import { issueCredential, TEST_CALL } from "./credentials.ts";
import { Relay } from "./relay.ts";
import {
  Attribute,
  type Attributes,
  Class,
  decode,
  type Endpoint,
  encodeAddress,
  encodeChannelData,
  encodeMessage,
  isSignedWith,
  longTermKey,
  Method,
  readAddress,
  readErrorCode,
  uint32,
} from "./stun.ts";

const SECRET = "a secret";
const MINUTE_MS = 60_000;
const ID = Buffer.from("twelve bytes");
const UDP: Attributes = [[Attribute.requestedTransport, uint32(17 << 24)]];
const ANN = { callId: 10, participantId: 11, expiresAtMs: MINUTE_MS };
const BOB = { ...ANN, participantId: 12 };
const IN_OTHER_CALL = { ...ANN, callId: 20, participantId: 21 };
const TESTER = { ...ANN, callId: TEST_CALL };

let relay: Relay;
let lastPort = 1_000;

function setRoster(revision: number, ids: number[], secret = SECRET) {
  relay.setRoster({ secret, revision, participantIds: new Set(ids) });
}

function startRelay() {
  relay = new Relay("192.0.2.1", Buffer.from("a seed"), 0);
  setRoster(30, [11, 12, 21]);
}
beforeEach(startRelay);

/** One socket of a browser. */
class Socket {
  readonly port = ++lastPort;
  readonly id = `${this.port}`;
  readonly inbox: Buffer[] = [];
  address = "10.0.0.1";
  credential;
  nonce;
  relayed = { address: "", port: 0 };

  constructor(grant = ANN, secret = SECRET) {
    this.credential = issueCredential(secret, grant);
    const challenge = this.ask(encodeMessage(Method.allocate, ID, UDP));
    this.nonce = challenge.attributes.get(Attribute.nonce) ?? Buffer.of();
  }

  send(packet: Buffer) {
    this.inbox.push(packet);
  }

  take() {
    return decode(this.inbox.pop() ?? Buffer.of());
  }

  ask(packet: Buffer) {
    relay.receive(this, packet);
    const answer = this.take();
    assert(answer?.kind === "message");
    return answer;
  }

  signed(type: number, attributes: Attributes, id = ID) {
    const login: Attributes = [
      [Attribute.username, Buffer.from(this.credential.username)],
      [Attribute.nonce, this.nonce],
    ];
    return encodeMessage(
      type,
      id,
      [...attributes, ...login],
      longTermKey(this.credential, "parley"),
    );
  }

  /** Returns "ok", or the error code. Browsers demand that all but a challenge is signed. */
  request(method: number, attributes: Attributes = [], id = ID) {
    const answer = this.ask(this.signed(method, attributes, id));
    const isChallenge = answer.attributes.has(Attribute.nonce);
    assert(isChallenge || isSignedWith(answer, longTermKey(this.credential, "parley")));
    this.relayed = readAddress(answer, Attribute.xorRelayedAddress) ?? this.relayed;
    return answer.type === (method | Class.success) ? "ok" : readErrorCode(answer);
  }

  bind(channel: number, peer: Endpoint) {
    const number: Attributes = [[Attribute.channelNumber, uint32(channel << 16)]];
    return this.request(Method.channelBind, [...number, ...toPeer(peer)]);
  }

  tell(peer: Endpoint, text = "hello") {
    return relay.receive(this, indication(peer, text));
  }
}

const toPeer = (peer: Endpoint): Attributes => [
  [Attribute.xorPeerAddress, encodeAddress(peer, ID)],
];
const indication = (peer: Endpoint, text: string) =>
  encodeMessage(Method.send | Class.indication, ID, [
    ...toPeer(peer),
    [Attribute.data, Buffer.from(text)],
  ]);

function allocated(grant = ANN) {
  const socket = new Socket(grant);
  expect(socket.request(Method.allocate, UDP)).toBe("ok");
  return socket;
}

test.each([
  ["10.1.2.3", "10.1.2.3"],
  ["::ffff:10.1.2.3", "10.1.2.3"],
  ["2001:db8::7", "2001:db8::7"],
  ["fe80::1%br-lan.2", "fe80::1"],
])("a client at %s learns its address, and gets a relayed one in IPv4", (seen, address) => {
  const ann = Object.assign(new Socket(), { address: seen });
  const binding = ann.ask(encodeMessage(Method.binding, ID, []));
  const allocation = ann.ask(ann.signed(Method.allocate, UDP));
  for (const answer of [binding, allocation])
    expect(readAddress(answer, Attribute.xorMappedAddress)).toEqual({ address, port: ann.port });
  expect(readAddress(allocation, Attribute.xorRelayedAddress)?.address).toBe("192.0.2.1");
});

describe("forwarding", () => {
  test("a browser with channels talks with one without", () => {
    const ann = allocated(ANN);
    const bob = allocated(BOB);
    expect(ann.bind(0x4007, bob.relayed)).toBe("ok");
    bob.tell(ann.relayed, "hello");
    expect(ann.inbox).toEqual([Buffer.from("\x40\x07\0\x05hello\0\0\0")]);
    relay.receive(ann, Buffer.from("\x40\x07\0\x02hi"));
    const heard = bob.take();
    assert(heard?.kind === "message");
    expect(heard.type).toBe(0x0017);
    expect(readAddress(heard, Attribute.xorPeerAddress)).toEqual(ann.relayed);
    expect(`${heard.attributes.get(Attribute.data)}`).toBe("hi");
  });

  test.each([
    ["another call", ANN, IN_OTHER_CALL, 0],
    ["a call, from a tester", TESTER, ANN, 0],
    ["another tester", TESTER, { ...TESTER, participantId: 12 }, 0],
    ["the same tester", TESTER, TESTER, 2],
  ])("P12: what reaches %s", (_, from, to, count) => {
    const sender = allocated(from);
    const receiver = allocated(to);
    sender.bind(0x4000, receiver.relayed);
    sender.tell(receiver.relayed);
    relay.receive(sender, encodeChannelData(0x4000, ID));
    expect(receiver.inbox).toHaveLength(count);
  });

  test.each(["127.0.0.1", "10.0.0.1", "::1", "192.0.2.2"])("nothing goes to %s", (address) => {
    const ann = allocated();
    const peer = { ...allocated(BOB).relayed, address };
    expect(ann.request(Method.createPermission, toPeer(peer))).toBe(403);
    expect(ann.bind(0x4000, peer)).toBe(403);
    expect(ann.tell(peer)).toBe("undeliverable");
  });

  test("a peer that has gone costs Firefox no permission for the others", () => {
    const ann = allocated();
    expect(ann.request(Method.createPermission, toPeer({ ...ann.relayed, port: 9 }))).toBe("ok");
  });
});

describe("admission", () => {
  test.each([
    ["an expired credential", { ...ANN, expiresAtMs: 0 }, SECRET, 401],
    ["another cluster's credential", ANN, "another secret", 401],
    ["somebody who has left", { ...ANN, participantId: 30 }, SECRET, 403],
    ["a join that this node has yet to apply", { ...ANN, participantId: 31 }, SECRET, "ok"],
  ])("%s", (_, grant, secret, answer) => {
    expect(new Socket(grant, secret).request(Method.allocate, UDP)).toBe(answer);
  });

  test("only UDP over IPv4 is allocated", () => {
    const tcp: Attributes = [[Attribute.requestedTransport, uint32(6 << 24)]];
    const ipv6: Attributes = [...UDP, [Attribute.requestedAddressFamily, uint32(2 << 24)]];
    expect([tcp, ipv6].map((one) => new Socket().request(Method.allocate, one))).toEqual([
      442, 440,
    ]);
  });

  test("a nonce holds only for its address", () => {
    const forged = Object.assign(new Socket(), { nonce: new Socket().nonce });
    expect(forged.request(Method.allocate, UDP)).toBe(438);
  });

  test("a node without the secret lets the client ask again", () => {
    relay.setRoster({ secret: undefined, revision: 0, participantIds: new Set() });
    const ann = new Socket();
    relay.receive(ann, ann.signed(Method.allocate, UDP));
    expect(ann.inbox).toEqual([]);
  });

  test("a request may be repeated, but a socket has one allocation, with one credential", () => {
    const ann = allocated();
    expect(ann.request(Method.allocate, UDP)).toBe("ok");
    expect(ann.request(Method.allocate, UDP, Buffer.alloc(12))).toBe(437);
    expect(relay.allocationCount).toBe(1);
    ann.credential = issueCredential(SECRET, IN_OTHER_CALL);
    expect(ann.request(Method.refresh)).toBe(441);
  });
});

describe("the end of an allocation", () => {
  test("P13: whoever is removed neither hears, nor speaks, nor comes back", () => {
    const ann = allocated(ANN);
    const bob = allocated(BOB);
    setRoster(31, [11]);
    expect([ann.tell(bob.relayed), bob.tell(ann.relayed)]).toEqual(["undeliverable", "invalid"]);
    expect([bob.request(Method.refresh), bob.request(Method.allocate, UDP)]).toEqual([437, 403]);
  });

  test("a call outlives its credential and the secret, as long as it refreshes", () => {
    const ann = allocated();
    setRoster(31, [11], "a new secret");
    relay.tick(9 * MINUTE_MS);
    expect(ann.request(Method.refresh)).toBe("ok");
    relay.tick(18 * MINUTE_MS);
    expect(relay.allocationCount).toBe(1);
    relay.tick(19 * MINUTE_MS);
    expect(relay.allocationCount).toBe(0);
  });

  test("a test, and a join that never arrives, end with their credentials", () => {
    allocated(TESTER);
    allocated({ ...ANN, participantId: 31 });
    relay.tick(MINUTE_MS);
    expect(relay.allocationCount).toBe(0);
  });

  test("a client releases it, or disconnects", () => {
    allocated().request(Method.refresh, [[Attribute.lifetime, uint32(0)]]);
    relay.disconnect(allocated());
    expect(relay.allocationCount).toBe(0);
  });
});

describe("P11", () => {
  test("a participant with too many allocations loses an unused one", () => {
    const used = allocated();
    const unused = allocated();
    relay.tick(1_000);
    used.tell(used.relayed);
    for (let count = 2; count <= PARTICIPANT_ALLOCATIONS_MAX; count += 1) allocated();
    expect([relay.hasAllocation(used), relay.hasAllocation(unused)]).toEqual([true, false]);
  });

  test("a full relay takes no more", () => {
    const table = new Allocations(65_535);
    for (let at = 0; at <= ALLOCATIONS_MAX; at += 1) {
      const identity = { username: "", key: ID, grant: { ...ANN, participantId: at } };
      table.add({ id: `${at}`, address: "", port: 1, send() {} }, identity, "", 0);
    }
    expect(table.size).toBe(ALLOCATIONS_MAX);
  });

  test("channels are bounded, and keep their peer", () => {
    const ann = allocated();
    for (let at = 0; at < 32; at += 1) ann.bind(0x4000 + at, ann.relayed);
    const answers = [0x401f, 0x4020, 0x3fff].map((channel) => ann.bind(channel, ann.relayed));
    expect(answers).toEqual(["ok", 508, 400]);
    expect(ann.bind(0x4000, allocated(BOB).relayed)).toBe(400);
  });

  test.each([
    [1_000, 2_000],
    [40, 5_000],
  ])("of a participant's packets of %i bytes, %i a second pass", (size, count) => {
    const ann = allocated(ANN);
    const bob = allocated(BOB);
    const packet = indication(bob.relayed, "x".repeat(size - 36));
    for (let at = 0; at < 6_000; at += 1) relay.receive(ann, packet);
    expect(bob.inbox).toHaveLength(count);
    expect([allocated(ANN).tell(bob.relayed), bob.tell(ann.relayed)]).toEqual([
      "limited",
      "relayed",
    ]);
    relay.tick(1_000);
    expect(ann.tell(bob.relayed)).toBe("relayed");
  });

  test("a stranger's flood gets few and small answers, and stops no call at its address", () => {
    const ann = allocated();
    const stranger = new Socket();
    const elsewhere = Object.assign(new Socket(), { address: "10.0.0.2" });
    relay.tick(1_000);
    const packet = encodeMessage(Method.allocate, ID, []);
    for (let at = 0; at < 2_000; at += 1) relay.receive(stranger, packet);
    expect(Buffer.concat(stranger.inbox).length).toBe(1_000 * 56);
    expect(ann.request(Method.refresh)).toBe("ok");
    expect(elsewhere.request(Method.allocate, UDP)).toBe("ok");
  });
});

test("no packet throws, multiplies, or reaches another call", async () => {
  const value = fc
    .constantFrom(0, 1, 3, 4, 8, 20)
    .chain((length) => fc.uint8Array({ minLength: length, maxLength: length }))
    .map((array) => Buffer.from(array));
  const step = fc.record({
    type: fc.constantFrom(...Object.values(Method), 0x0016, 0x0101, 0x4000),
    attributes: fc.array(fc.tuple(fc.constantFrom(...Object.values(Attribute)), value), {
      maxLength: 3,
    }),
    damage: fc.array(fc.tuple(fc.nat(120), fc.nat(255)), { maxLength: 2 }),
    length: fc.nat(600),
    isAllocated: fc.boolean(),
    isForOutsider: fc.boolean(),
  });
  const results = new Set();
  const property = fc.property(fc.array(step, { minLength: 50, maxLength: 50 }), (steps) => {
    startRelay();
    const ann = allocated(ANN);
    const bob = allocated(BOB);
    const outsider = allocated(IN_OTHER_CALL);
    for (const { type, attributes, damage, length, isAllocated, isForOutsider } of steps) {
      const sender = isAllocated ? ann : new Socket();
      const peer = toPeer((isForOutsider ? outsider : bob).relayed);
      const packet = sender.signed(type, [...attributes, ...peer, [Attribute.data, ID]]);
      for (const [at, byte] of damage) packet[at] = byte;
      results.add(relay.receive(sender, packet.subarray(0, length)));
      const sent = [...sender.inbox.splice(0), ...bob.inbox.splice(0)];
      assert(sent.length <= 1 && sent.every(decode) && outsider.inbox.length === 0);
    }
  });
  await fc.assert(property, { numRuns: 100 });
  expect(results).toEqual(new Set(["relayed", "answered", "undeliverable", "invalid"]));
});
