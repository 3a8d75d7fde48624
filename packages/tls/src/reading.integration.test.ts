import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Logger } from "@parley/cluster";
import type { TlsFiles } from "@parley/config";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { writePair } from "../../../apps/command/src/operator/certs/folder.ts";
import { EXPIRED, NOT_YET, TestAuthority } from "../../../tests/harness/test-authority.ts";
import { NodeTls } from "./node-tls.ts";
import { readTlsMaterial } from "./reading.ts";

const OWNER = { nodeId: 3, host: "127.0.0.1" };
const DAY_MS = 24 * 60 * 60_000;

let folder = "";
let files: TlsFiles;
let lab: TestAuthority;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "parley-tls-"));
  const at = (name: string) => join(folder, name);
  files = { ca: at("ca.crt"), cert: at("node-3.crt"), key: at("node-3.key") };
  lab = await TestAuthority.make();
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

afterEach(() => vi.useRealTimers());

function logged() {
  const lines: string[] = [];
  const write = (_: object, message: string) => lines.push(message);
  const logger: Logger = { debug: () => {}, info: write, warn: write, error: write };
  return { lines, logger };
}

function problem(): string {
  try {
    readTlsMaterial(files, OWNER, Date.now());
  } catch (error) {
    return String(error);
  }
  throw new Error("the files were taken");
}

describe("P10: a node's certificate", () => {
  it("is taken when it is this node's, in time, and of the authority beside it", async () => {
    await lab.equip(folder, [3]);
    const { own, warnings } = readTlsMaterial(files, OWNER, Date.now());
    expect(own).toEqual({ cluster: "lab", role: "node", name: "3" });
    expect(warnings).toEqual([]);
  });

  it("that has expired, or does not count yet, is refused with the date", async () => {
    writePair(folder, "node-3", await lab.sign("node", "3", { validity: EXPIRED }), true);
    expect(problem()).toMatch(/node-3\.crt: the certificate expired on \d{4}-\d\d-\d\d/);
    writePair(folder, "node-3", await lab.sign("node", "3", { validity: NOT_YET }), true);
    expect(problem()).toMatch(/^ClockError: .*not valid before .* clock is probably behind/);
  });

  it("of another node, or of no node, is refused by name", async () => {
    writePair(folder, "node-3", await lab.sign("node", "4"), true);
    expect(problem()).toMatch(/it names node 4, but this is node 3/);
    writePair(folder, "node-3", await lab.sign("operator", "ann"), true);
    expect(problem()).toMatch(/it names operator ann/);
  });

  it("of another cluster's authority is refused with its issuer", async () => {
    const other = await TestAuthority.make("elsewhere");
    writePair(folder, "node-3", await other.sign("node", "3"), true);
    expect(problem()).toMatch(/issued by "O=Parley cluster elsewhere.*not the authority in/);
  });

  it("with another's key, without a key, and as garbage is refused", async () => {
    await lab.equip(folder, [3]);
    writeFileSync(files.key, (await lab.sign("node", "3")).key);
    expect(problem()).toMatch(/the key does not match/);
    writeFileSync(files.key, "nothing");
    expect(problem()).toMatch(/no usable private key/);
    writeFileSync(files.cert, "nothing");
    expect(problem()).toMatch(/no certificate found/);
    rmSync(files.cert);
    expect(problem()).toMatch(/cannot be read/);
  });

  it("that does not name the host, or whose key others can read, is taken with a warning", async () => {
    await lab.equip(folder, [3]);
    const issued = await lab.sign("node", "3", { hosts: ["10.9.8.7"] });
    writeFileSync(files.cert, issued.certificate);
    writeFileSync(files.key, issued.key);
    chmodSync(files.key, 0o644);
    const { warnings } = readTlsMaterial(files, OWNER, Date.now());
    expect(warnings[0]).toMatch(/does not name 127\.0\.0\.1/);
    expect(warnings[1]).toMatch(/chmod 600/);
    const warned = (host: string) =>
      readTlsMaterial(files, { ...OWNER, host }, Date.now()).warnings.join();
    expect(warned("chat.example")).toMatch(/does not name chat\.example/);
    expect(warned("10.9.8.7")).not.toMatch(/does not name/);
    expect(warned(""), "one that is told later where it listens").not.toMatch(/does not name/);
  });

  it("is vouched for by either authority while one replaces the other", async () => {
    const next = await TestAuthority.make();
    await lab.equip(folder, [3]);
    writeFileSync(files.ca, `${next.ca}${lab.ca}`);
    expect(readTlsMaterial(files, OWNER, Date.now()).own.name).toBe("3");
  });
});

describe("P10: changed files", () => {
  it("are taken up when they are sound, and change nothing when they are not", async () => {
    await lab.equip(folder, [3]);
    const { lines, logger } = logged();
    const tls = new NodeTls(files, OWNER, logger);
    let changes = 0;
    tls.onChange(() => {
      changes += 1;
    });
    const first = tls.material.cert;
    await tls.look();
    expect([changes, tls.material.cert]).toEqual([0, first]);

    // Half of a replacement: the new certificate with the old key.
    const issued = await lab.sign("node", "3");
    writeFileSync(files.cert, issued.certificate);
    await tls.look();
    expect([changes, tls.material.cert]).toEqual([0, first]);
    expect(lines.at(-1)).toMatch(/cannot be used, keeping the old ones: .*the key does not match/);

    writeFileSync(files.key, issued.key);
    await tls.look();
    expect([changes, tls.material.cert]).toEqual([1, issued.certificate]);
    expect(tls.contextOptions).toMatchObject({ cert: issued.certificate, key: issued.key });
    expect(lines.at(-1)).toMatch(/new connections use the new ones/);
  });

  it("of another cluster are not taken up", async () => {
    await lab.equip(folder, [3]);
    const { lines, logger } = logged();
    const tls = new NodeTls(files, OWNER, logger);
    const other = await TestAuthority.make("elsewhere");
    await other.equip(folder, [3]);
    await tls.look();
    expect(tls.material.own.cluster).toBe("lab");
    expect(lines.at(-1)).toMatch(/is for cluster elsewhere, but this node belongs to lab/);
  });

  it("that are not valid yet are taken up once they are, after one complaint", async () => {
    await lab.equip(folder, [3]);
    const { lines, logger } = logged();
    const tls = new NodeTls(files, OWNER, logger);
    const early = await lab.sign("node", "3", { validity: NOT_YET });
    writePair(folder, "node-3", early, true);
    await tls.look();
    await tls.look();
    expect(lines).toEqual([expect.stringMatching(/keeping the old ones: .*not valid before/)]);
    vi.setSystemTime(Date.now() + 11 * DAY_MS);
    await tls.look();
    expect(tls.material.cert).toBe(early.certificate);
  });
});

describe("P10: the end of a chain", () => {
  const daysLeft = ({ expiresAtMs }: { expiresAtMs: number }) =>
    Math.round((expiresAtMs - Date.now()) / DAY_MS);

  it.for([
    { authority: 90, node: 5, title: "node-3.crt: the certificate", remedy: "certs node 3" },
    { authority: 5, node: 90, title: 'ca.crt: the authority "O=Parley', remedy: "secure.md" },
  ])("$title is announced daily, and at once when it comes", async (days) => {
    const authority = await TestAuthority.make("lab", { days: days.authority });
    await authority.equip(folder, []);
    const pair = await authority.sign("node", "3", { validity: { days: days.node } });
    writePair(folder, "node-3", pair, true);
    const { lines, logger } = logged();
    const tls = new NodeTls(files, OWNER, logger);
    const saying = (what: string) =>
      expect.stringMatching(`${days.title}.* ${what} on \\d{4}-.*${days.remedy}`);
    await tls.look();
    expect([daysLeft(tls.material), tls.lapse]).toEqual([5, undefined]);
    expect(lines.splice(0)).toEqual([saying("expires")]);

    vi.setSystemTime(tls.material.expiresAtMs - 1_000);
    await tls.look();
    expect(lines.splice(0)).toEqual([saying("expires")]);
    vi.setSystemTime(tls.material.expiresAtMs + 1_000);
    await tls.look();
    await tls.look();
    expect([...lines, tls.lapse, problem()]).toEqual(Array(3).fill(saying("expired")));

    vi.useRealTimers();
    await lab.equip(folder, [3]);
    await tls.look();
    expect(daysLeft(tls.material)).toBe(90);
  });

  it("is not that of an old authority which is still listed", async () => {
    await lab.equip(folder, [3]);
    writeFileSync(files.ca, `${(await TestAuthority.make("lab", EXPIRED)).ca}${lab.ca}`);
    expect(daysLeft(readTlsMaterial(files, OWNER, Date.now()))).toBe(90);
  });

  it("of an organisation is that of its intermediate or root, in their latest versions", () => {
    const request = (name: string, days: number, issuer?: string, ...more: string[]) => {
      const signer = issuer ? ["-CA", `${issuer}.pem`, "-CAkey", `${issuer}.key`] : [];
      const terms = ["-subj", `/CN=${name}`, "-days", String(days), ...signer, ...more];
      openssl("req", "-x509", "-key", `${name}.key`, "-out", `${name}.pem`, ...terms);
      return readFileSync(join(folder, `${name}.pem`), "utf8");
    };
    const openssl = (...args: string[]) => execFileSync("openssl", args, { cwd: folder });
    for (const name of ["root", "middle", "node-3"]) {
      openssl("ecparam", "-genkey", "-noout", "-name", "prime256v1", "-out", `${name}.key`);
    }
    const [root, renewedRoot] = [request("root", 40), request("root", 400)];
    const middle = request("middle", 60, "root");
    const own = request(
      "node-3",
      90,
      "middle",
      "-addext",
      "subjectAltName=URI:parley://lab/node/3",
    );
    const read = (cert: string, ca: string) => {
      writeFileSync(files.cert, cert);
      writeFileSync(files.ca, ca);
      return daysLeft(readTlsMaterial(files, OWNER, Date.now()));
    };
    expect(read(own + middle, root)).toBe(40);
    expect(read(own, middle + root)).toBe(40);
    expect(read(own + middle + root, root + renewedRoot)).toBe(60);
    expect(() => read(own + middle + root, lab.ca)).toThrow(/not the authority in/);
    vi.setSystemTime(Date.now() + 61 * DAY_MS);
    expect(() => read(own + middle, renewedRoot)).toThrow(/node-3.crt: .*"CN=middle" expired/);
  });
});
