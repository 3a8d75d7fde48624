// A field that is undefined counts as absent. Requests are encoded before any transport gets them.
import * as protocol from "@parley/protocol";
import { FIELD_TYPES } from "@parley/protocol/json";
import { expect, test } from "vitest";
import { sends, startedWorld, watch } from "./client-world.ts";

const NOTHING = new Uint8Array();

test.each([[undefined], [null]])(
  "no message of the protocol encodes a field that is %s",
  (absent) => {
    const allAbsent = new Proxy({}, { get: () => absent });
    const names = Object.keys(FIELD_TYPES).filter((name) => name in protocol);
    expect(names).toEqual(expect.arrayContaining(["RegisterRequest", "CardSpan"]));
    for (const name of names) {
      const codec: protocol.Codec<object> = Reflect.get(protocol, name);
      expect(codec.decode(codec.encode(allAbsent).finish()), name).toEqual(codec.decode(NOTHING));
    }
  },
);

test("P2: a call gets the defaults at any depth, and a request id", async () => {
  const { client, clock, node } = await startedWorld(1);
  watch(client.call("createRoom", { name: "attic", topic: undefined, requestId: undefined }));
  const quietHours = { startMinute: 60, timeZone: undefined } as never;
  watch(client.call("setNotifications", { quietHours, keywords: undefined }));
  await clock.advance(1);
  expect(node(1).session.requests.map(({ op }) => op.value)).toMatchObject([
    { name: "attic", topic: "", requestId: expect.stringMatching(/^[\da-f-]{36}$/) },
    { quietHours: { startMinute: 60, endMinute: 0, timeZone: "" } },
  ]);
});

test("a number that is none is refused, and does not pass for absent", async () => {
  const { client, clock } = await startedWorld(1);
  const call = watch(client.call("setRetention", { roomId: Number.NaN }));
  await clock.advance(1);
  expect(call.error).toMatchObject({ reason: "INVALID_ARGUMENT" });
});

test("a message without a text is empty", async () => {
  const { client, clock, node } = await startedWorld(1);
  await expect(client.send(1, undefined as never)).rejects.toThrow("can't be empty");
  await clock.advance(1);
  expect(sends(node(1).session.requests)).toEqual([]);
});

test("P11: an undefined bound of the outbox is the default one", async () => {
  const { client, clock } = await startedWorld(1, { outboxBounds: { bytesMax: undefined } });
  const body = "x".repeat(protocol.LIMITS.bodyBytesMax);
  const results = Array.from({ length: 5_000 }, () => watch(client.send(1, body)));
  await clock.advance(0);
  expect(results[0]).toEqual({});
  expect(results.at(-1)?.error).toMatchObject({ reason: "LIMIT_REACHED" });
});
