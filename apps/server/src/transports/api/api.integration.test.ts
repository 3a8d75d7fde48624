// The HTTP API against a real server, with the manual's own examples and an outside validator.
import { execFile, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import type { ParleyClient } from "@parley/client";
import { OPERATIONS, ParleyError } from "@parley/protocol";
import { codecOf, fromJson } from "@parley/protocol/from-json";
import { FIELD_TYPES, type MessageName, toJson } from "@parley/protocol/json";
import { Validator } from "@seriousme/openapi-schema-validator";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { signedUp, withBot } from "../../../../../tests/apps/workspace.ts";
import { type RunningServer, startServer } from "../../../../../tests/harness/running-server.ts";

let server: RunningServer;
let ann: ParleyClient;
beforeAll(async () => {
  server = await startServer();
  ann = await signedUp([server.address], "ann");
});
afterAll(async () => {
  await ann.close();
  await server.stop();
});

async function call(path: string, body: unknown, token = ann.token, more = {}) {
  const headers = { authorization: `Bearer ${token}`, ...more };
  const sent = typeof body === "string" ? body : JSON.stringify(body);
  const answer = await fetch(`${server.http}/v1/${path}`, { method: "POST", headers, body: sent });
  return { status: answer.status, ...((await answer.json()) as object) };
}

/** The data and ids of a stream's messages, as they come. */
async function listen(token: string, headers = {}) {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const init = { headers: { authorization: `Bearer ${token}`, ...headers }, signal: stop.signal };
  const { body } = await fetch(`${server.http}/v1/events`, init);
  let text = "";
  const read = async () => {
    for await (const piece of body?.pipeThrough(new TextDecoderStream()) ?? []) text += piece;
  };
  read().catch(() => {});
  return {
    said: () => [...text.matchAll(/"body":"(\w+)"/g)].map(([, word]) => word),
    cursor: () => [...text.matchAll(/^id: (.*)$/gm)].at(-1)?.[1] ?? "",
    text: () => text,
    stop: () => stop.abort(),
  };
}

test("the manual's examples work", async () => {
  const { token, roomId, history } = await withBot(ann, server.http);
  const page = readFileSync(
    new URL("../../../../../docs/integrations/http-api.md", import.meta.url),
    "utf8",
  );
  const examples = [...page.matchAll(/^```sh\n(.*?)^```/gms)].map(([, script = ""]) => script);
  const env = { ...process.env, PARLEY: server.http, TOKEN: token, ROOM: `${roomId}` };
  const answers: string[] = [];
  // The last one is a stream, which never ends by itself.
  const streaming = examples.pop();
  for (const script of examples)
    answers.push((await promisify(execFile)("sh", ["-ec", script], { env })).stdout);
  const stream = spawn("sh", ["-c", `exec ${streaming}`], { env });
  onTestFinished(() => void stream.kill());
  let events = "";
  stream.stdout.on("data", (text) => (events += text));
  await expect.poll(() => events).toContain("Disk full");
  expect(answers.join() + events).not.toContain('"error"');
  expect(await history()).toMatchObject([
    { body: "Hello" },
    { card: { sections: [{ framed: true }] } },
  ]);
});

test("the OpenAPI document is valid, and each of its operations is served", async () => {
  const document = (await (await fetch(`${server.http}/v1/openapi.json`)).json()) as {
    paths: object;
  };
  expect(await new Validator().validate(document)).toEqual({ valid: true });
  const paths = Object.keys(document.paths).filter((path) => path !== "/v1/events");
  expect(paths.length).toBeGreaterThan(Object.keys(OPERATIONS).length);
  for (const path of paths) {
    expect(await call(path.slice(4), { no_such_field: 1 }), path).toMatchObject({
      status: 400,
      error: { message: expect.stringContaining("no_such_field is not a field") },
    });
  }
  expect(await call("Cluster/Status", "")).toMatchObject({ status: 200, leader_id: 1 });
});

test("P2: a request id makes a retry harmless", async () => {
  const request_id = `${Date.now().toString(16).padStart(12, "0").replace(/.{8}/, "$&-")}-7000-8000-000000000000`;
  const request = { name: "once", visibility: "ROOM_VISIBILITY_PRIVATE", request_id };
  const first = await call("Chat/CreateRoom", request);
  expect(first).toMatchObject({ status: 200, room: { visibility: "ROOM_VISIBILITY_PRIVATE" } });
  expect(await call("Chat/CreateRoom", request)).toEqual(first);
});

test("a refusal has gRPC's reason, and the status for its code", async () => {
  const { token, hookPath } = await withBot(ann, server.http);
  const refusals = [
    [401, "UNAUTHENTICATED", await call("Chat/ListRooms", {}, "nonsense")],
    [401, "UNAUTHENTICATED", await call("Chat/ListRooms", {}, hookPath.slice(7))],
    [403, "PERMISSION_DENIED", await call("Chat/CreateRoom", {}, token)],
    [403, "PERMISSION_DENIED", await call("Cluster/RemoveServer", { id: 1 }, token)],
    [403, "PERMISSION_DENIED", await call("Chat/Login", {}, "", { origin: "https://evil.test" })],
    [404, "ROOM_NOT_FOUND", await call("Chat/History", { room_id: 1 })],
    [400, "INVALID_ARGUMENT", await call("Chat/History", { room_id: -1 })],
    [
      400,
      "INVALID_ARGUMENT",
      await call("Chat/History", `${"[".repeat(1_000)}${"]".repeat(1_000)}`),
    ],
    [400, "MALFORMED", await call("Chat/History", "{")],
    [413, "TOO_LARGE", await call("Chat/Send", "a".repeat(5_000_000))],
    [501, "UNKNOWN_OPERATION", await call("Chat/constructor", {})],
  ] as const;
  for (const [status, reason, answer] of refusals)
    expect(answer).toMatchObject({ status, error: { reason } });
});

test("P5: events resume from a cursor, and end with their token", async () => {
  const { token, roomId, account } = await withBot(ann, server.http);
  await ann.send(roomId, "before");
  const first = await listen(token);
  await ann.send(roomId, "one");
  await expect.poll(first.said).toEqual(["one"]);
  first.stop();
  for (const word of ["two", "three"]) await ann.send(roomId, word);
  const second = await listen(token, { "last-event-id": first.cursor() });
  await expect.poll(second.said).toEqual(["two", "three"]);
  await ann.call("deleteBot", { botId: account.id });
  await expect.poll(second.text).toMatch(/event: error\ndata: .*UNAUTHENTICATED/);
  expect((await fetch(`${server.http}/v1/events`)).status).toBe(401);
});

test("any JSON becomes a request that can be encoded and read back, or is refused", async () => {
  const types = Object.values(OPERATIONS).map(({ rpc }) => `${rpc}Request` as MessageName);
  const value = fc.oneof(fc.nat(3), fc.string(), fc.boolean(), fc.jsonValue({ maxDepth: 2 }));
  const requests = fc.constantFrom(...types).chain((type) => {
    const key = fc.constantFrom("__proto__", ...Object.keys(FIELD_TYPES[type] ?? {}));
    return fc.tuple(fc.constant(type), fc.dictionary(key, value, { maxKeys: 2 }));
  });
  await fc.assert(
    fc.property(requests, ([type, json]) => {
      const bytesOf = (given: unknown) => codecOf(type).encode(fromJson(given, type)).finish();
      try {
        const bytes = bytesOf(json);
        expect(
          bytesOf(JSON.parse(JSON.stringify(toJson(codecOf(type).decode(bytes), type)))),
        ).toEqual(bytes);
      } catch (cause) {
        if (!(cause instanceof ParleyError)) throw cause;
        expect(cause.reason).toBe("INVALID_ARGUMENT");
      }
    }),
  );
});
