import { X509Certificate } from "node:crypto";
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { certifiedNameOf } from "@parley/tls";
import { makeAuthority } from "@parley/tls/issue";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { buildProgram } from "../../../../parley/src/program.ts";
import { writePair } from "./folder.ts";

let folder = "";
beforeEach(() => {
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  folder = mkdtempSync(join(tmpdir(), "parley-certs-"));
  writeFileSync(
    join(folder, "config.yaml"),
    `nodes:
  - {id: 1, host: 10.0.0.1, port: 7400, db_path: a.db, listen_host: 0.0.0.0}
  - {id: 2, host: chat.example.org, port: 7400, db_path: b.db}
`,
  );
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});

async function run(...args: readonly string[]): Promise<void> {
  await (await buildProgram()).parseAsync(["certs", ...args, "--json"], { from: "user" });
}

const certs = (...args: string[]) => run(...args, "--config", join(folder, "config.yaml"));
const withoutConfig = (...args: string[]) => run(...args, "--dir", join(folder, "certs"));
const at = (name: string) => join(folder, "certs", name);
const certificate = (name: string) => new X509Certificate(readFileSync(at(name)));

it("P10: init, node and client make what a file with nothing but nodes needs", async () => {
  await certs("init", "--cluster", "lab");
  await certs("node");
  await certs("client", "--operator");
  await certs("client", "ann", "--days", "5");
  const ca = certificate("ca.crt");
  expect(ca.ca).toBe(true);
  const expected = [
    ["node-1.crt", { cluster: "lab", role: "node", name: "1" }],
    ["node-2.crt", { cluster: "lab", role: "node", name: "2" }],
    ["client.crt", { cluster: "lab", role: "operator", name: "operator" }],
    ["client-ann.crt", { cluster: "lab", role: "client", name: "ann" }],
  ] as const;
  for (const [file, name] of expected) {
    const made = certificate(file);
    expect(certifiedNameOf(made)).toEqual(name);
    expect([made.checkIssued(ca), made.verify(ca.publicKey), made.ca]).toEqual([true, true, false]);
    expect(made.publicKey.asymmetricKeyDetails).toEqual({ namedCurve: "prime256v1" });
  }
  expect(certificate("node-1.crt").checkIP("10.0.0.1")).toBe("10.0.0.1");
  expect(certificate("node-1.crt").subjectAltName).not.toContain("0.0.0.0");
  expect(certificate("node-2.crt").checkHost("chat.example.org")).toBe("chat.example.org");
  expect(certificate("node-2.crt").checkIP("10.0.0.1")).toBeUndefined();
  const days = (certificate("client-ann.crt").validToDate.getTime() - Date.now()) / 86_400_000;
  expect(days).toBeGreaterThan(4.9);
  expect(days).toBeLessThanOrEqual(5);
  for (const key of ["ca.key", "node-1.key", "client.key"]) {
    expect(statSync(at(key)).mode & 0o777).toBe(0o600);
  }
});

it("nothing is replaced unless that is asked for, and an authority never", async () => {
  await certs("init");
  await certs("node", "1");
  const before = readFileSync(at("node-1.crt"), "utf8");
  await expect(certs("node", "1")).rejects.toThrow(/already exists\. Use --replace/);
  await certs("node", "1", "--replace");
  expect(readFileSync(at("node-1.crt"), "utf8")).not.toBe(before);
  await expect(certs("init")).rejects.toThrow(/would invalidate every certificate/);
});

it("what is missing or makes no sense is told with what to do", async () => {
  await expect(certs("node")).rejects.toThrow(/ca\.crt is missing.*parley certs init/);
  await expect(certs("init", "--cluster", "a b/c")).rejects.toThrow(/letters, digits/);
  await certs("init");
  await expect(certs("node", "7")).rejects.toThrow(/has no node 7\. Give .*--host/);
  await certs("node", "7", "--host", "10.0.0.7");
  expect(certificate("node-7.crt").checkIP("10.0.0.7")).toBe("10.0.0.7");
  writeFileSync(at("ca.key"), "nothing");
  await expect(certs("client")).rejects.toThrow(/cannot be used/);
});

it("--host takes what people type, and refuses what no client would match", async () => {
  await certs("init");
  await certs("node", "1", "--host", "Chat.Example.org, bücher.example,[fd00::1],*.example.net,");
  expect(certificate("node-1.crt").subjectAltName).toContain(
    "DNS:chat.example.org, DNS:xn--bcher-kva.example, IP Address:FD00:0:0:0:0:0:0:1, DNS:*.example.net, DNS:localhost",
  );
  for (const host of ["https://example.org/chat", "chat.example.org:https", "a;b"]) {
    await expect(certs("node", "2", "--host", host)).rejects.toThrow(/host names or addresses/);
  }
  await certs("node", "2", "--host", "https://a.example/,b.example:443,10.0.0.9:1,[fd00::2]:7400");
  expect(certificate("node-2.crt").subjectAltName).toContain(
    "DNS:a.example, DNS:b.example, IP Address:10.0.0.9, IP Address:FD00:0:0:0:0:0:0:2,",
  );
});

it("renewal keeps names and roles, and needs no configuration", async () => {
  await certs("init");
  await certs("node", "--host", "chat.example.net,fd00::1");
  await certs("node", "7", "--host", "10.0.0.7");
  await certs("client", "--operator");
  await certs("client", "ann");
  const files = ["node-1.crt", "node-2.crt", "node-7.crt", "client.crt", "client-ann.crt"];
  const names = () => files.map((file) => certificate(file).subjectAltName);
  const [before, { serialNumber }] = [names(), certificate("node-7.crt")];
  await certs("node", "1", "--replace");
  await withoutConfig("node", "--replace");
  await certs("client", "--replace");
  await certs("client", "ann", "--replace");
  expect(names()).toEqual(before);
  expect(certificate("node-7.crt").serialNumber).not.toBe(serialNumber);

  await withoutConfig("node", "7", "--replace", "--host", "seven.example");
  expect(certificate("node-7.crt").subjectAltName).toMatch(/seven\.example.*10\.0\.0\.7/);
  writeFileSync(at("node-7.crt"), "damaged");
  await expect(withoutConfig("node", "7", "--replace")).rejects.toThrow(/--config or --host/);
});

it("the authority of the key signs, and no good pair is replaced by a bad one", async () => {
  await certs("init", "--cluster", "lab");
  await certs("node", "1");
  const pair = () => ["node-1.crt", "node-1.key"].map((file) => readFileSync(at(file), "utf8"));
  const before = pair();
  const renew = () => certs("node", "1", "--replace");

  const misnamed = await makeAuthority("parley", { days: 900 });
  writeFileSync(at("ca.key"), misnamed.key);
  await expect(renew()).rejects.toThrow(/the key belongs to another authority/);
  appendFileSync(at("ca.crt"), misnamed.certificate);
  await expect(renew()).rejects.toThrow(/Create the new authority with --cluster lab/);

  const next = await makeAuthority("lab", { days: 900 });
  writeFileSync(at("ca.key"), next.key);
  appendFileSync(at("ca.crt"), next.certificate);
  // The second of the two files can't be written.
  const obstacle = at(`node-1.crt.${process.pid}.tmp`);
  mkdirSync(obstacle);
  await expect(renew()).rejects.toThrow(/directory/);
  expect(pair()).toEqual(before);

  rmSync(obstacle, { recursive: true });
  await renew();
  expect(certificate("node-1.crt").verify(new X509Certificate(next.certificate).publicKey)).toBe(
    true,
  );
});

it("nothing outlasts its authority, and an expired one signs nothing", async () => {
  const warned = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  writePair(at(""), "ca", await makeAuthority("lab", { days: 3 }), false);
  await certs("client", "--days", "2");
  expect(warned).not.toHaveBeenCalled();
  await certs("node", "1");
  const endMs = certificate("ca.crt").validToDate.getTime();
  expect(endMs - certificate("node-1.crt").validToDate.getTime()).toBeOneOf([0, 1_000]);
  expect(warned).toHaveBeenCalledWith(expect.stringMatching(/^The authority expires on/));
  vi.setSystemTime(endMs + 1_000);
  await expect(certs("node", "1", "--replace")).rejects.toThrow(/the authority expired on/);
});
