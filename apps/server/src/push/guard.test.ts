// Nothing here opens a connection or asks a name server.
import { Resolver } from "node:dns/promises";
import { expect, test, vi } from "vitest";
import { Networks } from "../config/networks.ts";
import { checkedAddresses, endpointRefusal, isPublic } from "./guard.ts";
import { PushService } from "./service.ts";

test("only global unicast addresses are public, also inside IPv6", () => {
  const closed = `0.0.0.0 10.1.2.3 100.64.0.1 127.0.0.2 169.254.1.1 172.31.0.1 192.168.0.1
    198.18.0.1 224.0.0.1 255.255.255.255 :: ::1 ::7f00:1 ::ffff:10.0.0.1 fd00::1 fe80::1 fec0::1
    ff02::1 64:ff9b::a00:1 64:ff9b:1::1 2002:a00:1::1 2001::1`.split(/\s+/);
  expect(closed.filter(isPublic)).toEqual([]);
  const open = ["172.32.0.1", "2a00::1", "::ffff:172.32.0.1", "64:ff9b::ac20:1"];
  expect(open.filter(isPublic)).toEqual(open);
});

test.each(["127.0.0.1", "0x7f.1", "2130706433", "[::ffff:127.0.0.1]", "LOCALHOST.", "a.localhost"])(
  "%s is refused unless the operator allows it",
  async (host) => {
    const refusal = (network: string) =>
      endpointRefusal(`https://${host}/`, new Networks([network]));
    expect(await refusal("10.0.0.0/8")).toContain("private network");
    expect(await refusal("127.0.0.1")).toBeUndefined();
  },
);

test("a name is judged by all the addresses that it has at that moment", async () => {
  const v4 = vi.spyOn(Resolver.prototype, "resolve4").mockResolvedValue(["172.32.0.1"]);
  const v6 = vi.spyOn(Resolver.prototype, "resolve6").mockRejectedValue(new Error("ENODATA"));
  const [url, none] = [new URL("https://push.example/"), new Networks([])];
  expect(await checkedAddresses(url, none)).toEqual(["172.32.0.1"]);
  v6.mockResolvedValueOnce(["fd00::1"]);
  await expect(checkedAddresses(url, none)).rejects.toThrow("private network");
  v4.mockRejectedValue(new Error("ETIMEOUT"));
  await expect(checkedAddresses(url, none)).rejects.toThrow("ETIMEOUT");
  expect(await endpointRefusal(url.href, none)).toBeUndefined();
});

test("an address that can't exist is refused, without asking a name server", async () => {
  const asked = [
    vi.spyOn(Resolver.prototype, "resolve4"),
    vi.spyOn(Resolver.prototype, "resolve6"),
  ];
  for (const one of asked) one.mockClear().mockRejectedValue(new Error("ENOTFOUND"));
  const [endpoint, allowed] = ["https://permanently-removed.invalid/fcm/1", new Networks([])];
  expect(await endpointRefusal(endpoint, allowed)).toContain("has no push service");
  // An older server may have stored it.
  const service = new PushService({ contact: "", allowed, timeoutMs: 1 }, {} as never);
  expect(await service.send({ to: { endpoint } } as never)).toEqual({ kind: "gone" });
  expect(await service.probe(new URL(endpoint))).toBeUndefined();
  for (const one of asked) expect(one).not.toHaveBeenCalled();
});

test.each(["https://[", "https://ann:secret@127.0.0.1/"])("%s is no push address", async (url) => {
  expect(await endpointRefusal(url, new Networks([]))).toContain("valid URL");
});
