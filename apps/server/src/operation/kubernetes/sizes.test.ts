import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { attempt } from "@parley/platform/errors";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { TestAuthority } from "../../../../../tests/harness/test-authority.ts";
import { StatefulSets, sizeIn } from "./sizes.ts";

const scale = (replicas?: unknown) => JSON.stringify({ kind: "Scale", spec: { replicas } });
const NO_SET = JSON.stringify({ kind: "Status", details: { kind: "statefulsets" } });

test("only Kubernetes' own word counts as a size", async () => {
  expect([sizeIn(200, scale(5)), sizeIn(200, scale()), sizeIn(404, NO_SET)]).toEqual([5, 0, 0]);
  for (const size of [-1, 1.5, "3"]) expect(() => sizeIn(200, scale(size))).toThrow("no size");
  expect(() => sizeIn(404, "a proxy's page")).toThrow("404");
  expect(() => sizeIn(403, NO_SET)).toThrow("403");
  const answers = fc.tuple(fc.constantFrom(200, 404, 500), fc.oneof(fc.string(), fc.json()));
  await fc.assert(fc.property(answers, (answer) => attempt(() => sizeIn(...answer)) === undefined));
});

test("it asks with the current token, checks the server, and bounds the answer", async () => {
  const folder = mkdtempSync(join(tmpdir(), "parley-account-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const authority = await TestAuthority.make();
  const { certificate: cert, key } = await authority.sign("node", "1");
  const server = createServer({ cert, key }, ({ url, headers }, response) => {
    if (headers.authorization === "Bearer flood") response.end(" ".repeat(1_000_000));
    else if (headers.authorization !== "Bearer new")
      response.writeHead(401).end('{"message":"Who?"}');
    else if (url === "/apis/apps/v1/namespaces/team/statefulsets/chat/scale")
      response.end(scale(3));
    else response.writeHead(404).end(NO_SET);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  const port = String((server.address() as AddressInfo).port);
  const sets = new StatefulSets("chat", { host: "127.0.0.1", port, folder });
  const sizesWith = (token: string, ca = authority.ca) => {
    const files = { token, "ca.crt": ca, namespace: "team" };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    return sets.sizes();
  };

  await expect(sizesWith("old")).rejects.toThrow("size of chat (it answered 401: Who?)");
  expect(await sizesWith("new")).toEqual({ voters: 3, replicas: 0 });
  await expect(sizesWith("flood")).rejects.toThrow("too long");
  await expect(sizesWith("new", (await TestAuthority.make("other")).ca)).rejects.toThrow(
    "certificate",
  );
});
