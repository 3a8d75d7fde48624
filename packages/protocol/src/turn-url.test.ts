import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseTurnUrl } from "./turn-url.ts";

test.each([
  ["turn:example.org", "example.org", 3478, "udp"],
  ["turns:example.org", "example.org", 5349, "tls"],
  ["turn:[::1]:80?transport=tcp", "::1", 80, "tcp"],
  ["turns:192.0.2.1:443?transport=tcp", "192.0.2.1", 443, "tls"],
])("%s", (url, host, port, transport) => {
  expect(parseTurnUrl(url)).toEqual({ host, port, transport });
});

test("whatever is accepted has a bare host and a usable port", async () => {
  const piece = fc.constantFrom("a", "[::1]", ":0", ":80", ":65536", "?transport=tcp", "/", "@");
  await fc.assert(
    fc.property(fc.array(fc.oneof(piece, piece, fc.string()), { maxLength: 3 }), (pieces) => {
      const found = parseTurnUrl(`turn:${pieces.join("")}`);
      return !found || (/^[\w.:-]+$/.test(found.host) && found.port > 0 && found.port < 65_536);
    }),
    { numRuns: 1_000 },
  );
});
