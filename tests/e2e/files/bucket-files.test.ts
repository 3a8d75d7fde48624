// Files in three real servers and a real S3 server, through the command and the SDK.

import { createHash, randomBytes } from "node:crypto";
import {
  appendFileSync,
  createReadStream,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { type Attachment, ParleyClient } from "@parley/client";
import { contentOf, downloadFile, downloadStream, uploadStream } from "@parley/client/files";
import { grpcTransport } from "@parley/client/grpc";
import { afterEach, describe, expect, test } from "vitest";
import { MINIO } from "../../../scripts/conda-programs.ts";
import { ParleyProcess } from "../../harness/command.ts";
import { startMinio } from "../../harness/minio.ts";
import { IS_SOAK } from "../../harness/soak.ts";
import { IDS, type Id, ThreeServers } from "../../harness/three-servers.ts";
import { FREQUENTLY, until } from "../../harness/until.ts";

const MIB = 2 ** 20;
const LARGE_MIB = IS_SOAK ? 2_048 : 128;
const PEAK_MIB_MAX = 1_024;
/** `maxRSS` would not do: a process inherits it from the one that started it. */
const TELL_PEAK =
  "--import=data:text/javascript,import fs from 'node:fs';process.on('exit',()=>console.error(fs.readFileSync('/proc/self/status','utf8')))";
/** Each node starts a thread for it, which is slow beside the soak's writers at full speed. */
const VERIFY = "verify --deep --timeout 60";
const [OLD, FILM] = [new Uint8Array(randomBytes(MIB + 5)), randomBytes(12 * MIB + 7)];

if (MINIO.problem) console.warn(`Skipping files in a bucket: ${MINIO.problem}.`);

describe.skipIf(MINIO.problem)("files in a bucket", { tags: "extra", timeout: 1_800_000 }, () => {
  let minio: Awaited<ReturnType<typeof startMinio>>;
  let three: ThreeServers;
  let client: ParleyClient;
  let roomId = 0;

  const settings = () => ({ files: { ...minio.settings, keep_deleted: 1 } });
  const run = (line: string, at = three) =>
    at.run(line, {
      PARLEY_TOKEN: client.token,
      PARLEY_OPERATOR_TOKEN: client.token,
    });
  const said = async (line: string, at = three) => (await run(line, at)).output;
  const objectsOf = ({ fileId }: Attachment) =>
    minio.bucket.list(`${client.state.clusterId}/${fileId}/`);
  async function find(name: string) {
    const { files } = await client.call("listFiles", { roomId, consistency: 2 });
    const found = files.find(({ attachment }) => attachment?.name === name);
    return { ...(found?.attachment as Attachment), seq: found?.seq ?? 0 };
  }
  function begin(line: string) {
    const env = {
      PARLEY_SERVER: three.grpc(1),
      PARLEY_TOKEN: client.token,
      XDG_STATE_HOME: three.dir,
    };
    const node = [process.execPath, TELL_PEAK];
    return new ParleyProcess(line.split(" "), { node, env, cwd: three.dir });
  }
  async function measured(line: string) {
    const command = begin(line);
    await command.ended;
    return command;
  }
  async function hashOf(path: string) {
    const hash = createHash("sha256");
    for await (const bytes of createReadStream(join(three.dir, path))) hash.update(bytes);
    return hash.digest("hex");
  }

  /** Kills the client's node half-way through a transfer, and starts it again afterwards. */
  async function withKill<T>(
    transfer: (options: { onProgress(at: { done: number }): void }) => Promise<T>,
  ) {
    let killed: Id | undefined;
    const result = await transfer({
      onProgress({ done }) {
        if (killed !== undefined || done < FILM.length / 3) return;
        killed = client.state.nodeId as Id;
        three.signal(killed, "SIGKILL");
      },
    });
    expect(client.state.nodeId).not.toBe(killed);
    await three.startReady([killed as Id]);
    return result;
  }

  async function sendFilm(name: string) {
    const source = { clientFileId: name, name, ...contentOf(FILM) };
    await client.send(roomId, "", {
      files: [await withKill((options) => uploadStream(client, source, options))],
    });
    const file = await find(name);
    const bytes = await withKill((options) => buffer(downloadStream(client, file, options)));
    expect(bytes.equals(FILM)).toBe(true);
  }

  async function start(place: "cluster" | "bucket") {
    minio = await startMinio();
    three = await ThreeServers.prepare(place === "bucket" ? settings() : {});
    await three.startReady();
    client = new ParleyClient({
      servers: IDS.map((id) => three.grpc(id)).join(),
      transport: grpcTransport(),
    });
    await client.start();
    await client.register({ username: "ann", password: "a long password" });
    roomId = (await client.call("createRoom", { name: "lobby", visibility: 1 })).room?.id ?? 0;
  }

  async function sendFiles(files: Record<string, Uint8Array>) {
    for (const [name, bytes] of Object.entries(files)) {
      const source = { clientFileId: name, name, ...contentOf(bytes) };
      await client.send(roomId, "", { files: [await uploadStream(client, source)] });
    }
  }

  async function startWithFiles() {
    await start("bucket");
    await sendFiles({ "old.html": OLD, "first.mp4": FILM, "second.mp4": FILM });
  }

  function writeLarge() {
    for (let at = 0; at < LARGE_MIB; at += 8)
      appendFileSync(join(three.dir, "large"), randomBytes(8 * MIB));
  }

  afterEach(async () => {
    await client?.close();
    await three?.close();
    await minio?.close();
  });

  test.for(["cluster", "bucket"] as const)(
    "transfers with the %s go on when their node dies",
    async (place) => {
      await start(place);
      await sendFilm("first.mp4");
    },
  );

  test("status says when to move, and moved files stay the same", async () => {
    await start("cluster");
    await sendFiles({ "old.html": OLD, "first.mp4": FILM });
    await said("file-quota 15MiB");
    expect(await said("status")).toContain("set files.bucket");
    expect(await said("files move")).toContain("no bucket for files");
    await said("file-quota 10GiB");
    three.configure(settings());
    await three.startReady();
    expect(await said("status")).toContain("`parley cluster move-files` takes there");
    expect(await said("files move")).toContain("Moved 2 files");
    expect(await said("files move")).toContain("Moved 0 files");
    expect(await said("status")).not.toContain("in the cluster");
    expect(Buffer.from(await downloadFile(client, await find("old.html"))).equals(OLD)).toBe(true);
  });

  test("a link serves ranges at every node, and HTML only as a download", async () => {
    await startWithFiles();
    const { path } = await client.call("getFileLink", await find("second.mp4"));
    const get = (id: Id, at: string, range = "") =>
      fetch(`http://${three.http(id)}${at}`, { headers: { range } });
    for (const id of IDS) {
      const answer = await get(id, path, "bytes=70000-1999999");
      expect([answer.status, answer.headers.get("content-type")]).toEqual([206, "video/mp4"]);
      expect(FILM.subarray(70_000, 2_000_000).equals(await answer.bytes())).toBe(true);
    }
    expect((await get(1, path, `bytes=${FILM.length}-`)).status).toBe(416);
    expect((await get(1, "/attachments/expired/a.mp4")).status).toBe(404);
    const page = await get(1, (await client.call("getFileLink", await find("old.html"))).path);
    expect(page.headers.get("content-type")).toBe("application/octet-stream");
    expect(page.headers.get("content-disposition")).toMatch(/^attachment/);
    expect((await page.bytes()).length).toBe(OLD.length);
  });

  test("a large file takes little memory, and leaves the bucket in an idle chat", async () => {
    await start("bucket");
    writeLarge();
    const sent = await measured("send lobby here --file large");
    expect(await sent.ended, sent.output).toBe(0);
    const file = await find("large");
    const saved = await measured(`save lobby ${file.seq} --to got`);
    expect(await hashOf("got/large")).toBe(await hashOf("large"));
    const told = [
      sent.stderr,
      saved.stderr,
      ...IDS.map((id) => readFileSync(`/proc/${three.servers[id].pid}/status`, "utf8")),
    ];
    const peaks = told.map((text) => Math.round(Number(/VmHWM:\D+(\d+)/.exec(text)?.[1]) / 1_024));
    console.info(`Peak MiB for ${LARGE_MIB} MiB, of send, save and the nodes: ${peaks}`);
    expect(Math.max(...peaks)).toBeLessThan(PEAK_MIB_MAX);
    expect((await objectsOf(file)).length).toBeGreaterThanOrEqual(2 * LARGE_MIB);
    await client.call("delete", { roomId, seqs: [file.seq] });
    await until(async () => (await objectsOf(file)).length === 0, "the pieces to go");
  });

  test("Ctrl+C frees an upload's space, and an account's quota refuses one", async () => {
    await start("bucket");
    writeLarge();
    const used = async () => (await client.call("getAccount", { consistency: 2 })).fileBytes;
    const before = await used();
    const sending = begin("send lobby again --file large");
    await expect.poll(used, FREQUENTLY).not.toBe(before);
    await sending.end("SIGINT");
    expect(await used()).toBe(before);
    expect(await said("file-quota --per-account 100MiB")).toContain("100");
    expect(await said("send lobby again --file large")).toContain("100 MiB");
  });

  test("an export has the bucket's files, and an import puts them into another", async ({
    onTestFinished,
  }) => {
    await startWithFiles();
    expect(JSON.parse((await run("export all.zip --all --json")).stdout).files).toBe(3);
    const other = await ThreeServers.prepare({
      files: { ...minio.settings, bucket: "s3://chat/other" },
    });
    onTestFinished(() => other.close());
    await other.startReady();
    await other.run("register --username ann", { PARLEY_PASSWORD: "a long password" });
    const { code, output } = await other.run(`import slack ${three.dir}/all.zip --yes`);
    expect(code, output).toBe(0);
    await other.run("save lobby 3 --to got");
    expect(readFileSync(join(other.dir, "got/second.mp4")).equals(FILM)).toBe(true);
  });

  test("without the bucket, files fail with its cause and the chat goes on", async () => {
    await startWithFiles();
    await minio.server.kill();
    writeFileSync(join(three.dir, "note"), "a note");
    const { fileBytes } = await client.call("getAccount");
    expect(await said("send lobby here --file note")).toContain(
      "bucket that holds the files isn't available",
    );
    expect(await client.call("getAccount", { consistency: 2 })).toMatchObject({ fileBytes });
    expect(await said(`save lobby ${(await find("first.mp4")).seq} --to none`)).toContain(
      "isn't available",
    );
    expect(readdirSync(join(three.dir, "none"))).toEqual([]);
    expect(await said(VERIFY)).toContain("can't be reached");
    await client.send(roomId, "still here");
    const exporting = begin("export patient.zip");
    const exports = async () => (await client.call("listAudit", { text: "export.own" })).entries;
    await expect.poll(exports).toHaveLength(1);
    await minio.start();
    expect(await exporting.ended, exporting.output).toBe(0);
  });

  test("a restored cluster reads the original's files, and deletes only its own copies", async ({
    onTestFinished,
  }) => {
    await startWithFiles();
    expect(await said("backup saved")).toMatch(
      /3 files .* in s3:\/\/chat\/files\/, not in the backup: all there/,
    );
    const copy = await ThreeServers.prepare(settings());
    onTestFinished(() => copy.close());
    expect(await said(`restore ${three.dir}/saved --config cluster.yaml`, copy)).toMatch(
      /3 files .*: all there/,
    );
    await copy.startReady();
    const [first, second] = [await find("first.mp4"), await find("second.mp4")];
    const before = (await minio.bucket.list("")).length;
    const copied = (await objectsOf(await find("old.html"))).length;
    await said(`delete lobby ${first.seq}`, copy);
    expect(await said("files move", copy)).toContain("Moved 2 files");
    await said(`delete lobby ${second.seq}`, copy);
    await until(
      async () => (await minio.bucket.list("")).length === before + copied,
      "only the small file's copy",
    );
    for (const at of [three, copy]) expect(await said(VERIFY, at)).toContain("all there");
  });

  test("verify, exports and backups name the files that the bucket has lost or changed", async () => {
    await startWithFiles();
    const [[lost], [changed]] = [
      await objectsOf(await find("old.html")),
      await objectsOf(await find("first.mp4")),
    ];
    await minio.bucket.remove(lost?.name ?? "");
    await minio.bucket.put(changed?.name ?? "", new Uint8Array(changed?.bytes ?? 0));
    const { code, output } = await run(VERIFY);
    expect(output).toMatch(/old.html: .* is missing\n.*first.mp4: .* is damaged/);
    expect(code).toBe(1);
    expect(await said("backup again")).toContain("1 MISSING OR DAMAGED");
    await expect(downloadFile(client, await find("first.mp4"))).rejects.toThrow("lost or changed");

    three.configure({ ...settings(), backup: { to: "backups" } });
    await three.startReady();
    expect(await run("export rest.zip")).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("2 files are damaged"),
      stderr: expect.stringContaining("old.html is damaged"),
    });
    await until(async () => (await said("status")).includes("lacks 1 of 3"), "status to say so");
  });
});
