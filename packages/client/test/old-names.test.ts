import { expect, test, vi } from "vitest";
import { grpcCarrier } from "../src/grpc-carrier.ts";
import { grpcTransport } from "../src/grpc-transport.ts";
import { type Carrier, ParleyClient } from "../src/index.ts";

test("a transport still works under the names of 0.1.0", async () => {
  expect(grpcCarrier).toBe(grpcTransport);
  const dial = vi.fn(() => ({ send: () => {}, close: () => {} }));
  const carrier: Carrier = { dial, addressOf: () => undefined };
  const client = new ParleyClient({ servers: "one:1", carrier });
  await client.start();
  await expect.poll(() => dial).toHaveBeenCalled();
  await client.close();
});

test("a client without a transport is refused at once", () => {
  expect(() => new ParleyClient({ servers: "one:1" })).toThrow("needs the `transport` option");
});
