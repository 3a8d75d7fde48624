import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { findCredentials } from "./credentials.ts";

const dir = mkdtempSync(join(tmpdir(), "parley-credentials-"));
afterAll(() => rmSync(dir, { recursive: true }));

const find = (file: string | undefined, env: NodeJS.ProcessEnv) =>
  findCredentials("backup", file, env);

test("credentials come from the configured file, else from the environment", async () => {
  const file = join(dir, "credentials");
  const profile = (name: string) =>
    `[${name}]\r\naws_access_key_id = ${name}\r\naws_secret_access_key = s/+=\r\n`;
  writeFileSync(file, profile("work") + profile("default"));
  const env = { AWS_ACCESS_KEY_ID: "env", AWS_SECRET_ACCESS_KEY: "s/+=" };
  const keys = (accessKeyId: string) => ({ accessKeyId, secretAccessKey: "s/+=" });
  expect(await find(file, env)).toEqual(keys("default"));
  expect(await find(undefined, env)).toEqual(keys("env"));
  const shared = { AWS_SHARED_CREDENTIALS_FILE: file, AWS_PROFILE: "work" };
  expect(await find(undefined, shared)).toEqual(keys("work"));
  await expect(find(file, { AWS_PROFILE: "none" })).rejects.toThrow(/Set both/);
  await expect(find(`${file}-gone`, env)).rejects.toThrow(/No credentials/);
  writeFileSync(file, `\ufeff${profile("default").replaceAll(" ", "\u00a0")}`, "utf16le");
  expect(await find(file, env)).toEqual(keys("default"));
});

test("a secret is the rest of its line", async () => {
  const file = join(dir, "secrets");
  const read = async (line: string) => {
    writeFileSync(file, `\ufeff[default]\r\naws_access_key_id = a\r\n${line}\r\n`);
    return (await find(file, {})).secretAccessKey;
  };
  expect(await read("aws_secret_access_key: a#b=c:d")).toBe("a#b=c:d");
  expect(await read("aws_secret_access_key = 'a'b")).toBe("'a'b");
  expect(await read('export AWS_SECRET_ACCESS_KEY="a #b" # rotated in May')).toBe("a #b");
  expect(await read("aws_secret_access_key = a # rotated in May")).toBe("a");
  for (const quoted of ["“a’b”", "‘a’b’", "„a’b“ # rotated"])
    expect(await read(`aws_secret_access_key = ${quoted}`)).toBe("a’b");
  const isKept = async (secret: string) =>
    (await read(`aws_secret_access_key = ${secret}`)) === secret;
  const secrets = fc.stringMatching(/^[!-~]{1,20}$/).filter((one) => !/^(["'`]).*\1$/.test(one));
  await fc.assert(fc.property(secrets, isKept), { seed: 1, numRuns: 100 });
});
