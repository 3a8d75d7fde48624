// A bucket with versions, played by a stand-in: its answer to a deletion says that it only hid it.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { contentOf, uploadStream } from "@parley/client/files";
import { expect, onTestFinished, test, vi } from "vitest";
import { signedUp } from "../../../tests/apps/workspace.ts";
import { startServer } from "../../../tests/harness/running-server.ts";
import { until } from "../../../tests/harness/until.ts";

test("the log says once that deleted files stay as old versions", async () => {
  const keys = new Set<string>();
  let hasVersions = false;
  const service = createServer((request, response) => {
    const url = new URL(request.url ?? "", "http://bucket");
    const key = url.pathname.slice("/chat/".length);
    if (request.method === "PUT") keys.add(key);
    if (request.method === "DELETE") keys.delete(key);
    const listed = [...keys]
      .filter((one) => one.startsWith(url.searchParams.get("prefix") ?? ""))
      .map((one) => `<Contents><Key>${one}</Key><Size>1</Size></Contents>`);
    const body = key === "" ? `<ListBucketResult>${listed.join("")}</ListBucketResult>` : "";
    response.writeHead(200, { etag: "1", "x-amz-delete-marker": `${hasVersions}` });
    request.resume().on("end", () => response.end(body));
  }).listen(0, "127.0.0.1");
  await once(service, "listening");
  vi.stubEnv("AWS_ACCESS_KEY_ID", "key");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "secret");
  const endpoint = `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
  const server = await startServer(
    `files: {bucket: "s3://chat/files", endpoint: "${endpoint}", keep_deleted: 1s}`,
  );
  const ann = await signedUp([server.address], "ann");
  onTestFinished(async () => {
    await ann.close();
    await server.stop();
    service.close().closeAllConnections();
    vi.unstubAllEnvs();
  });
  const removed = async () =>
    /name="files",result="removed"\} (\d+)/.exec(
      await (await fetch(`${server.http}/metrics`)).text(),
    )?.[1];
  async function uploadAndDelete(...ids: string[]): Promise<void> {
    for (const clientFileId of ids) {
      await uploadStream(ann, { clientFileId, name: "a", ...contentOf(new Uint8Array(1)) });
      await ann.call("cancelUpload", { clientFileId });
    }
  }
  const warnings = () => server.log.filter((line) => line.includes("old versions"));

  await uploadAndDelete("a");
  await until(async () => (await removed()) === "1", "the first removal");
  expect(warnings()).toEqual([]);
  hasVersions = true;
  await uploadAndDelete("b", "c");
  await until(async () => (await removed()) === "3", "the other removals");
  expect(warnings()).toEqual([expect.stringMatching(/s3:..chat.files. keeps .* lifecycle rule/)]);
});
