// Polls in the command and the terminal chat, against a real server.
import { stripVTControlCharacters } from "node:util";
import { expect, onTestFinished, test, vi } from "vitest";
import { signedUp } from "../../../../../tests/apps/workspace.ts";
import { parley } from "../../../../../tests/harness/command.ts";
import { startServer } from "../../../../../tests/harness/running-server.ts";
import { until } from "../../../../../tests/harness/until.ts";
import { allSlashCommands } from "../../chat.ts";
import { Chat } from "../../terminal/chat.ts";

test("the command and the terminal chat create polls, vote, and close them", async () => {
  const server = await startServer();
  const { address, folder } = server;
  const client = await signedUp([address], "ann");
  vi.stubEnv("XDG_STATE_HOME", folder);
  onTestFinished(async () => {
    await client.close();
    await server.stop();
    vi.unstubAllEnvs();
  });
  const { room } = await client.call("createRoom", { name: "ops", visibility: 1 });
  const env = {
    XDG_STATE_HOME: folder,
    PARLEY_SERVER: address,
    PARLEY_TOKEN: client.token,
    NO_COLOR: "1",
  };
  const run = async (line: string) => (await parley(line.split(" "), { cwd: folder, env })).output;
  const lines: string[] = [];
  const print = (text: string) => void lines.push(stripVTControlCharacters(text));
  const { revision: tokenRevision, clusterId } = client.state;
  const signIn = { token: client.token, tokenRevision, clusterId, seenRevision: 0, tls: undefined };
  const chat = new Chat(
    { print, ring() {}, setStatus() {}, setPrompt() {}, close() {} },
    { ...signIn, servers: [address], key: "ann", isOwn: false },
    { commands: await allSlashCommands(), isPlain: false, tellsTyping: false },
  );
  const ended = chat.run();
  const shows = (text: string) => expect.poll(() => lines.join("\n")).toContain(text);
  await until(() => chat.open.id === room?.id, "the room is open");

  expect(await run("poll create ops Lunch? Pizza Sushi --closes 1h")).toContain("#1 is open until");
  await shows("0 voted, single choice, with names, closes");
  expect(await run("poll vote ops 1")).toContain("--remove");
  expect(await run("poll vote ops 1 2")).toContain("2. ██████████ 1  Sushi ✓");
  await shows("poll #1: Pizza 0, Sushi 1");
  expect(JSON.parse(await run("poll show ops 1 --voters 2 --json"))).toMatchObject({
    poll: { voter_count: 1 },
    own_options: [2],
    voters: ["ann"],
  });
  expect(await run("poll close ops 1")).toBe("Poll #1 is closed.\n");

  for (const [typed, shown] of [
    ["/vote 1", "Sushi: ann"],
    ["/vote 1 1", "This poll is closed."],
    ["/poll Day? | Mon | Tue --anonymous", "Put the settings first."],
    [
      '/poll --multiple --closes "tomorrow 9am" --anonymous Day? | Mon | Tue',
      "multiple choice, anonymous, closes",
    ],
    ["/vote 2 1, 2", "poll #2: Mon 1, Tue 1"],
    ["/vote 2 off", "poll #2: Mon 0, Tue 0"],
    ["/close-poll 2", "poll #2 was closed"],
  ] as const) {
    chat.enter(typed);
    await shows(shown);
  }
  chat.quit();
  await ended;
});
