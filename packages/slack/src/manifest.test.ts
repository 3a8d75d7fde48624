import { BotScope, ParleyError } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { readManifest } from "./manifest.ts";

const YAML = `
display_information: { name: Polls }
features:
  bot_user:
    display_name: Poll Bot
  unfurl_domains: [example.org]
  slash_commands:
    - command: /Poll
      url: https://a.test/commands
      description: Makes a poll
      usage_hint: "[question]"
      should_escape: true
oauth_config:
  scopes:
    user: [search:read]
    bot: [commands, users:read.email, calls:write]
settings:
  event_subscriptions:
    request_url: https://a.test/events
    bot_events: [app_mention, link_shared, constructor]
  interactivity:
    request_url: https://a.test/clicks
`;

test("a manifest gives the same plan in YAML and in JSON, however it was saved", () => {
  const json = JSON.stringify(parse(YAML), null, "\t");
  const saved = [
    `\ufeff${YAML.replaceAll("\n", "\r\n")}`,
    `\ufeff${json}`,
    `{"manifest": ${json}}`,
  ];
  for (const text of [YAML, ...saved]) {
    expect(readManifest(text)).toMatchObject({
      change: {
        displayName: "Poll Bot",
        commands: { commands: [{ name: "poll", about: "Makes a poll: [question]" }] },
        manifest: {
          events: ["app_mention"],
          scopes: [BotScope.BOT_SCOPE_WRITE, BotScope.BOT_SCOPE_PEOPLE, BotScope.BOT_SCOPE_EMAIL],
          escapedCommands: ["poll"],
        },
        requestUrl: "https://a.test/events",
        otherUrls: { urls: [{ use: "interactions" }, { use: "/poll" }] },
      },
      lacking: ["calls:write", "link_shared", "constructor", "scopes.user", "unfurl_domains"],
    });
  }
});

test("an app with a socket has no URLs, whatever its manifest still says", () => {
  const text = `${YAML.replace("https://a.test/clicks", "YOUR_URL")}  socket_mode_enabled: true`;
  expect(readManifest(text).change).toMatchObject({ requestUrl: "", otherUrls: undefined });
});

test.each([
  ['{"name": "a package"}', "no display_information"],
  ["a: [b", "neither JSON nor YAML"],
  [
    YAML.replace("https://a.test/clicks", "https://<host>/x"),
    "interactivity.request_url is no address",
  ],
  [YAML.replace("/Poll", "/a poll"), "/a poll must have"],
  [`a: &a [1, 1, 1]\nb: &b [${"*a, ".repeat(50)}]\nc: [${"*b, ".repeat(50)}]`, "neither"],
  ["[".repeat(100_000), "neither"],
])("a text that is no manifest gets a sentence (%#)", (text, sentence) => {
  expect(() => readManifest(text)).toThrow(sentence);
});

test("any value in any field gives a plan or a sentence", async () => {
  const lines = YAML.split("\n");
  const property = fc.property(fc.nat(lines.length - 1), fc.json(), (at, value) => {
    try {
      readManifest(
        lines
          .with(
            at,
            (lines[at] ?? "").replace(/:.*/, () => `: ${value}`),
          )
          .join("\n"),
      );
    } catch (cause) {
      expect(cause).toBeInstanceOf(ParleyError);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test("a manifest survives a copy from a document or a chat", () => {
  const curly = JSON.stringify(parse(YAML)).replace(/"(.*?)"/g, "“$1”");
  for (const text of [curly, YAML.replaceAll(" ", "\u00a0"), `\`\`\`yaml${YAML}\`\`\``])
    expect(readManifest(text)).toEqual(readManifest(YAML));
  expect(readManifest(YAML.replace("Poll Bot", "“Poll”")).change.displayName).toBe("“Poll”");
});

test.each([
  ["Ann’s “best” bot", "Ann’s “best” bot"],
  ["Polls, “best”, ever", "Polls, “best”, ever"],
  ["“Yes” or “No”", "“Yes” or “No”"],
  ["“Ann’s bot”", "Ann’s bot"],
  ["‘Ann’s bot’ # new", "Ann’s bot"],
])("within a fence, the name %s is read as %s", (written, name) => {
  const text = `\`\`\`yaml${YAML.replace("Poll Bot", written)}\`\`\``;
  expect(readManifest(text).change.displayName).toBe(name);
});
