// What needs a running cluster is in tests/install/kubernetes.ts.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@parley/config";
import { expect, onTestFinished, test } from "vitest";
import { parley } from "../../../../tests/harness/command.ts";
import { TestAuthority } from "../../../../tests/harness/test-authority.ts";

test("a pod gets its place and only its own key, or hears what is wrong", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "parley-pod-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  await (await TestAuthority.make()).equip(join(cwd, "secret"), [1, 101]);
  const init = (id: number, settings: string, RESTORE = "") => {
    writeFileSync(join(cwd, "settings.yaml"), `tls: { dir: certs }\n${settings}`);
    const flags = `--name=chat --id=${id} --public-url=https://chat.example.org --secret=secret
      --settings=settings.yaml --config=parley.yaml --certs=certs`;
    return parley(["init-pod", ...flags.split(/\s+/)], { cwd, env: { RESTORE } });
  };

  const replica = await init(101, "", "s3://bucket/chat --identity backup.key");
  expect(replica).toMatchObject({ code: 0, stdout: expect.stringContaining("it joins") });
  expect(readdirSync(join(cwd, "certs"))).toEqual(["ca.crt", "node-101.crt", "node-101.key"]);
  expect(loadConfig(join(cwd, "parley.yaml"))).toMatchObject({
    statefulSet: "chat",
    join: ["chat-1.chat:7400", "chat-2.chat:7400", "chat-3.chat:7400"],
    nodes: [{ id: 101, host: "chat-replica-101.chat-replica", listenHost: "0.0.0.0" }],
  });

  const refusal = (words: string) => ({ code: 2, stderr: expect.stringContaining(words) });
  expect(await init(2, "")).toMatchObject(refusal("parley certs node 2 --host chat-2.chat"));
  expect(await init(1, "limit: 5")).toMatchObject(refusal('2:1: "limit" is not a setting'));
  expect(await init(1, "", "a b c")).toMatchObject(refusal("Set RESTORE to"));
});
