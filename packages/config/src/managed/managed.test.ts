import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { domainIn } from "../https.ts";
import { parseConfig } from "../load.ts";
import { formatJoinToken, parseJoinToken } from "./join-token.ts";
import { collectSettings, withDomain } from "./settings.ts";

const TOKEN = {
  secret: "ab".repeat(16),
  pin: "cd".repeat(32),
  members: ["10.0.0.1:7400", "[::1]:1"],
};

test("a join token survives a paste, and no cut or slip of it is taken for another", async () => {
  const text = formatJoinToken(TOKEN);
  expect(text).toMatch(/^[\w-]+$/);
  expect(parseJoinToken(` “${text.slice(0, 60)}\r\n${text.slice(60)}” `)).toEqual(TOKEN);
  await fc.assert(
    fc.property(
      fc.nat(text.length - 1),
      fc.nat(9),
      fc.string({ unit: "binary", maxLength: 3 }),
      (at, cut, put) => {
        expect(parseJoinToken(text.slice(0, at))).toBeUndefined();
        expect(parseJoinToken(text.slice(0, at) + put + text.slice(at + cut)) ?? TOKEN).toEqual(
          TOKEN,
        );
      },
    ),
  );
});

test("a domain is read as people paste it", () => {
  const typed = [
    "chat.example.org",
    " https://Chat.Example.org/ ",
    "chat.example.org.",
    "chat.bücher.de",
  ];
  expect(typed.map(domainIn)).toEqual([
    ...Array(3).fill("chat.example.org"),
    "chat.xn--bcher-kva.de",
  ]);
  for (const wrong of [
    "localhost",
    "10.0.0.1",
    "a.org:8443",
    "a.org/chat",
    "*.a.org",
    "a b.org",
    "",
  ])
    expect(domainIn(wrong), wrong).toBeUndefined();
});

test("shared settings keep their spelling, take their files along, and fit before a node's own", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "parley-settings-"));
  const collected = (yaml: string) => {
    writeFileSync(join(folder.path, "s.yaml"), yaml);
    return collectSettings(join(folder.path, "s.yaml"));
  };
  writeFileSync(join(folder.path, "secret"), "hush\n");
  const signOn = "{issuer: 'https://id.example', client_id: 007, client_secret_file: secret}";
  const block = `sign_on:\n  ${signOn.slice(1, -1).replaceAll(", ", "\n  ")}`;
  for (const yaml of [
    `\ufeff---\r\nsign_on: ${signOn}\r\n...\r\n`,
    `{sign_on: ${signOn}}`,
    block.replace(": ", ":\u00a0"),
    block.replaceAll(": ", ":\u00a0"),
    block.replaceAll(" ", "\u00a0"),
    `\`\`\`yaml\n${block}\n\`\`\``,
  ]) {
    const settings = withDomain(collected(yaml), "chat.example.org");
    expect(settings.files).toEqual([
      { path: expect.stringMatching(/^secrets\//), content: "hush\n" },
    ]);
    expect(parseConfig("/d/s.yaml", `${settings.yaml}\njoin: ["a:1"]`)).toMatchObject({
      signOn: { client_id: "007", client_secret_file: `/d/${settings.files[0]?.path}` },
      https: { domain: "chat.example.org", port: 443 },
    });
  }
  expect(collected("# none yet\n")).toEqual({ yaml: "", files: [] });
  expect(() => collected("nodes: []")).toThrow('"nodes" is not a shared setting');
  expect(() => collected("mail: {password_file: gone}")).toThrow("gone cannot be read");
});
