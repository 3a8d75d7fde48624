import type { ClientState } from "@parley/client";
import { type Event, Message, messageOf, Room } from "@parley/protocol";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../tests/harness/until.ts";
import { keyboard, TinyTerminal } from "../../test/support/tiny-terminal.ts";
import { allSlashCommands } from "../chat.ts";
import { helpLines } from "./help.ts";
import { parseInput } from "./input.ts";
import { RoomBook } from "./room-book.ts";
import { PlainScreen, type ScreenEvents, TerminalScreen } from "./screen/screen.ts";
import { plainStatusText, statusText } from "./screen/status-text.ts";
import { truncate, wrap } from "./screen/wrap.ts";
import { splitFirst } from "./slash.ts";

const commands = await allSlashCommands();

describe("a line of input", () => {
  const parse = (line: string) => parseInput(line, commands);
  it("is a text, a command, or nothing", () => {
    expect(parse("hello  there ")).toEqual({ kind: "text", text: "hello  there " });
    expect(parse("   ")).toEqual({ kind: "nothing" });
    expect(parse("//etc/passwd")).toEqual({ kind: "text", text: "/etc/passwd" });
    expect(parse("/JOIN  lobby two ")).toEqual({
      ...commands.find(({ name }) => name === "join"),
      kind: "command",
      name: "join",
      rest: "lobby two",
    });
    expect(parse("/dm ann two  spaces")).toMatchObject({ rest: "ann two  spaces" });
    expect(parse("/explode")).toEqual({ kind: "unknown", word: "explode", rest: "" });
    expect(parse("/")).toEqual({ kind: "unknown", word: "", rest: "" });
  });
  it("every command in the help is understood", () => {
    for (const { name, usage } of commands) {
      expect(usage.startsWith(`/${name}`)).toBe(true);
      expect(parse(usage)).toMatchObject({ kind: "command", name });
    }
  });
  it("no two features have a command of the same name", () => {
    expect(new Set(commands.map(({ name }) => name)).size).toBe(commands.length);
  });
  it("the first help fits on a terminal of 80 by 24, with the status line and the input", () => {
    const rows = helpLines(commands, false).map((line) => wrap(line, 80, 8).split("\n").length);
    expect(rows.reduce((sum, count) => sum + count, 0)).toBeLessThan(19);
    expect(helpLines(commands, true)).toHaveLength(commands.length);
  });
  it("splits off its first word", () => {
    expect(splitFirst("3 some  words")).toEqual(["3", "some  words"]);
    expect(splitFirst("alone")).toEqual(["alone", ""]);
    expect(splitFirst("")).toEqual(["", ""]);
  });
});

describe("width of text", () => {
  it("is cut to fit", () => {
    expect(truncate("abcdef", 4)).toBe("abc…");
    expect(truncate("abcd", 4)).toBe("abcd");
    expect(truncate("漢字漢字", 5)).toBe("漢字…");
    expect(truncate("❤️❤️❤️", 5)).toBe("❤️❤️…");
  });
});

describe("the status line", () => {
  const state = {
    ...{ phase: "online", connection: {}, nodeId: 3, address: "a:1", leaderId: 1, hasQuorum: true },
    ...{ staleMs: 0, clusterId: "c", nodes: [], signedIn: true, account: undefined },
    ...{ pendingSends: 0, revision: 1, clockOffsetMs: 0, problem: "", trouble: undefined },
  } as unknown as ClientState;
  const atMs = new Date("2026-01-02T12:00:10").getTime();
  const text = (change: Partial<ClientState>, unreadElsewhere = 0, typists: string[] = []) =>
    statusText({ state: { ...state, ...change }, atMs, username: "ann", unreadElsewhere, typists });
  it("names node, leader and state, and what waits", () => {
    expect(text({})).toBe(" ann · n3 · leader n1 · connected");
    expect(text({ phase: "connecting" }, 4)).toBe(
      " ann · n3 · leader n1 · reconnecting … · 4 unread elsewhere",
    );
    expect(text({ phase: "connecting", nodeId: 0, leaderId: 0, pendingSends: 2 })).toBe(
      " ann · no node yet · no leader · connecting … · 2 unsent",
    );
  });
  it("says who types in the open room, last", () => {
    expect(text({}, 1, ["bob"])).toMatch(/ · 1 unread elsewhere · bob is typing…$/);
    expect(text({}, 0, ["bob", "cat"])).toMatch(/ · bob and cat are typing…$/);
    expect(text({}, 0, ["bob", "cat", "dan"])).toMatch(/ · Several people are typing…$/);
  });
  it("P6: says from when read-only data is", () => {
    expect(text({ hasQuorum: false, staleMs: 10_000, leaderId: 0 })).toBe(
      " ann · n3 · no leader · read-only as of 12:00:00 (no majority)",
    );
    const plain = {
      state: { ...state, hasQuorum: false },
      atMs,
      username: "ann",
      unreadElsewhere: 0,
      typists: [],
    };
    expect(plainStatusText(plain)).toMatch(/^read-only on n3/);
  });
});

describe("the rooms that a chat knows", () => {
  const room = (id: number, fields: Partial<Room> = {}) =>
    messageOf(Room, { id, name: `r${id}`, ...fields });
  let revision = 0;
  const event = (what: NonNullable<Event["event"]>): Event => {
    revision += 1;
    return { revision, event: what };
  };
  const message = (roomId: number, seq: number, authorId: number) =>
    event({
      $case: "message",
      value: messageOf(Message, { id: seq, roomId, seq, revision: seq, authorId, body: "b" }),
    });

  it("count what is unread; what one wrote oneself is read", () => {
    const book = new RoomBook();
    book.load([room(1, { lastSeq: 5, readSeq: 2, unreadCount: 2 }), room(2)]);
    expect(book.unread(1)).toBe(2);
    book.apply(message(1, 5, 99), 7);
    expect(book.unread(1)).toBe(2);
    book.apply(message(1, 6, 99), 7);
    expect(book.unread(1)).toBe(3);
    book.apply(message(2, 1, 7), 7);
    expect(book.unread(2)).toBe(0);
    expect(book.waitingExcept(2)).toBe(3);
    const gone = message(1, 6, 99).event;
    if (gone?.$case !== "message") throw new Error("no message");
    const deleted = { ...gone.value, deleted: true };
    book.apply(event({ $case: "messageChanged", value: deleted }), 7);
    expect(book.unread(1)).toBe(2);
    book.apply(
      event({ $case: "readMarker", value: { roomId: 1, seq: 6, unreadCount: 0, mentionCount: 0 } }),
      7,
    );
    expect(book.waitingExcept(2)).toBe(0);
  });
  it("count a reply in a thread for who follows it", () => {
    const book = new RoomBook();
    const thread = { threadRootSeq: 2, readSeq: 5, unreadCount: 1, mentionCount: 0 };
    book.load([room(1, { lastSeq: 6, readSeq: 6, threads: [thread] })]);
    const reply = (seq: number, threadRootSeq: number) =>
      event({
        $case: "message",
        value: messageOf(Message, { id: seq, roomId: 1, seq, threadRootSeq, authorId: 99 }),
      });
    book.apply(reply(7, 2), 7);
    book.apply(reply(8, 4), 7);
    expect(book.unread(1)).toBe(2);
    book.markRead(1, 8);
    expect(book.unread(1)).toBe(2);
  });
  it("come, change and go with events", () => {
    const book = new RoomBook();
    book.apply(event({ $case: "roomReset", value: { room: room(4) } }), 7);
    const changed = room(4, { name: "new name", topic: "t" });
    book.apply(event({ $case: "roomChanged", value: changed }), 7);
    expect(book.find("new name")).toMatchObject({ id: 4, topic: "t" });
    const removed = { roomId: 4, reason: 1, byAccountId: 7 } as const;
    book.apply(event({ $case: "roomRemoved", value: removed }), 7);
    expect(book.rooms).toEqual([]);
  });
  it("loaded late do not go back behind what events have told", () => {
    const book = new RoomBook();
    book.load([room(1)]);
    book.apply(message(1, 9, 99), 7);
    book.load([room(1, { lastSeq: 8 })]);
    expect(book.get(1)?.lastSeq).toBe(9);
    expect(book.unread(1)).toBe(1);
  });
});

describe("the screen", () => {
  const silent: ScreenEvents = {
    onLine: () => {},
    onTyping: () => {},
    onEnd: () => {},
    complete: () => [],
  };

  function open(columns: number, events = silent, draft = "") {
    const terminal = new TinyTerminal(columns);
    const keys = keyboard();
    const screen = new TerminalScreen(
      keys as unknown as NodeJS.ReadStream,
      terminal as unknown as NodeJS.WriteStream,
      events,
      draft,
    );
    screen.setStatus(" status");
    screen.setPrompt("lobby> ");
    return { terminal, keys, screen };
  }

  it("shows lines above a status line and the input, which stays as it was typed", async () => {
    const { terminal, keys, screen } = open(40);
    keys.write("half a li");
    await until(() => terminal.lines.at(-1) === "lobby> half a li", "it is shown");
    screen.print("first line");
    screen.print("second line");
    screen.setStatus(" another status");
    expect(terminal.lines).toEqual([
      "first line",
      "second line",
      " another status",
      "lobby> half a li",
    ]);
    expect(terminal.beforeCursor).toBe("lobby> half a li");
    screen.close();
    expect(terminal.lines).toEqual(["first line", "second line"]);
  });

  it("keeps an input that wraps over several rows whole while lines come in", async () => {
    const { terminal, keys, screen } = open(30);
    const typed = "abcdefghij".repeat(7);
    keys.write(typed);
    await until(() => terminal.lines.join("").includes(typed), "it is shown");
    for (let at = 0; at < 5; at += 1) screen.print(`line ${at}`);
    const rows = `lobby> ${typed}`.match(/.{1,30}/g) ?? [];
    const lines = ["line 0", "line 1", "line 2", "line 3", "line 4"];
    expect(terminal.lines).toEqual([...lines, " status", ...rows]);
    screen.close();
  });

  it("keeps what was pasted whole while lines come in, and takes all of it away", async () => {
    const { terminal, keys, screen } = open(30);
    const pasted = "abcdefghij".repeat(7);
    keys.write(`\u001b[200~${pasted}\u001b[201~`);
    await until(() => terminal.lines.join("").includes(pasted), "it is shown");
    screen.setStatus(" bob is typing");
    screen.setStatus(" status");
    screen.print("a line");
    const rows = `lobby> ${pasted}`.match(/.{1,30}/g) ?? [];
    expect(terminal.lines).toEqual(["a line", " status", ...rows]);
    keys.write("\r");
    await until(() => terminal.lines.at(-1) === "lobby>", "it is entered");
    expect(terminal.lines).toEqual(["a line", " status", "lobby>"]);
    screen.close();
  });

  it.each(["", "half a line", "漢字", "0123456789".repeat(6)])(
    "leaves nothing behind when the window changes over %j",
    async (typed) => {
      const { terminal, keys, screen } = open(110);
      screen.setStatus(" Otto · n5 · leader n4 · connected");
      screen.print("a line");
      keys.write(typed);
      await until(() => terminal.beforeCursor === `lobby> ${typed}`, "it is shown");
      vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
      onTestFinished(() => void vi.useRealTimers());
      // Exactly as wide as the status line and as the input, too.
      for (const columns of [60, 110, 35, 36, 67, 20, 110]) {
        terminal.resize(columns);
        vi.runAllTimers();
        expect(terminal.lines.slice(0, 2)).toEqual([
          "a line",
          truncate(" Otto · n5 · leader n4 · connected", columns - 1),
        ]);
        expect(terminal.lines.slice(2).join("")).toBe(`lobby> ${typed}`.trimEnd());
      }
      screen.close();
      expect(terminal.lines).toEqual(["a line"]);
    },
  );

  it("leaves nothing behind when the window changes again before the terminal has told of it", async () => {
    const { terminal, keys, screen } = open(80);
    screen.setStatus(" Otto · n5 · leader n4 · connected");
    keys.write("0123456789".repeat(6));
    await until(() => terminal.beforeCursor.endsWith("9"), "it is shown");
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    terminal.reflow(30);
    terminal.reflow(80);
    terminal.tell(30);
    screen.print("a line");
    terminal.tell(80);
    vi.runAllTimers();
    expect(terminal.lines).toEqual([
      "a line",
      " Otto · n5 · leader n4 · connected",
      `lobby> ${"0123456789".repeat(6)}`,
    ]);
    screen.close();
  });

  it("shows of a very long input the rows around the cursor", async () => {
    const { terminal, keys, screen } = open(20);
    const typed = Array.from({ length: 100 }, (_, at) => `${at}`.padStart(20)).join("");
    keys.write(typed);
    await until(() => terminal.lines.at(-1)?.endsWith("99") === true, "its end");
    expect(terminal.lines).toHaveLength(9);
    keys.write("\u0001");
    await until(() => terminal.lines[1]?.startsWith("lobby>") === true, "its beginning");
    expect(terminal.lines).toHaveLength(9);
    expect(terminal.beforeCursor).toBe("lobby> ");
    screen.close();
    expect(terminal.lines).toEqual([]);
  });

  it("takes an entered line off the screen, for it comes back as a message", async () => {
    const entered: string[] = [];
    const { terminal, keys, screen } = open(30, {
      ...silent,
      onLine: (line: string) => void entered.push(line),
    });
    const typed = "0123456789".repeat(5);
    keys.write(`${typed}\r`);
    await until(() => entered.length === 1, "it is entered");
    expect(entered).toEqual([typed]);
    expect(terminal.lines).toEqual([" status", "lobby>"]);
    screen.print("ann: the message");
    expect(terminal.lines).toEqual(["ann: the message", " status", "lobby>"]);
    screen.close();
  });

  it("breaks long lines between words, under where they begin", () => {
    const { terminal, screen } = open(30);
    screen.print("12:00 #1 ann: a message that is longer than a line");
    expect(terminal.lines).toEqual([
      "12:00 #1 ann: a message that",
      "        is longer than a line",
      " status",
      "lobby>",
    ]);
    screen.close();
  });

  it("sends what was pasted as one message", async () => {
    const entered: string[] = [];
    const { terminal, keys, screen } = open(40, {
      ...silent,
      onLine: (line: string) => void entered.push(line),
    });
    keys.write("see \u001b[200~one\ntwo\n\u001b[201~");
    await until(() => terminal.lines.at(-1) === "lobby> see one↵two", "it is shown");
    keys.write("\r");
    await until(() => entered.length > 0, "it is entered");
    expect(entered).toEqual(["see one\ntwo"]);
    expect(terminal.lines).toEqual([" status", "lobby>"]);
    screen.close();
  });

  it("the Tab key completes, or shows what there is", async () => {
    const complete = (text: string) =>
      ["/join", "/joke", "/quit"].filter((one) => one.startsWith(text));
    const { terminal, keys, screen } = open(40, { ...silent, complete });
    keys.write("/j\t");
    await until(() => terminal.lines.at(-1) === "lobby> /jo", "as far as both agree");
    keys.write("\t");
    await until(() => terminal.lines.includes("/join  /joke"), "both");
    expect(terminal.lines).toEqual(["/join  /joke", " status", "lobby> /jo"]);
    keys.write("i\t");
    await until(() => terminal.beforeCursor === "lobby> /join ", "the one");
    screen.close();
  });

  it("cuts a status that is too long for the terminal", () => {
    const { terminal, screen } = open(20);
    screen.setStatus("x".repeat(50));
    expect(terminal.lines).toEqual([`${"x".repeat(18)}…`, "lobby>"]);
    screen.close();
  });

  it("rings while nobody looks at the terminal; where that is not known, for what it does not show", async () => {
    const typed: string[] = [];
    const onTyping = (line: string) => void typed.push(line);
    const { terminal, keys, screen } = open(30, { ...silent, onTyping });
    screen.ring(true);
    expect(terminal.bells).toBe(0);
    screen.ring(false);
    expect(terminal.bells).toBe(1);
    keys.write("a\u001b[Ob");
    await until(() => typed.length === 2, "both letters");
    screen.ring(true);
    expect(terminal.bells).toBe(2);
    keys.write("\u001b[Ic");
    await until(() => typed.length === 3, "the third");
    screen.ring(false);
    expect([terminal.bells, terminal.lines.at(-1)]).toEqual([2, "lobby> abc"]);
    screen.close();
  });

  it("Ctrl-C clears what is typed, which ↑ brings back, and on an empty line ends", async () => {
    const ends: string[] = [];
    const onEnd = () => void ends.push("end");
    const onLine = (line: string) => void ends.push(line);
    const { terminal, keys, screen } = open(30, { ...silent, onEnd, onLine });
    keys.write("oops");
    await until(() => terminal.lines.at(-1) === "lobby> oops", "it is shown");
    keys.write("\u0003");
    await until(() => terminal.lines.at(-1) === "lobby>", "it is gone");
    keys.write("\u001b[A");
    await until(() => terminal.beforeCursor === "lobby> oops", "it is back");
    keys.write("\u0003");
    await until(() => terminal.lines.at(-1) === "lobby>", "it is gone again");
    expect(ends).toEqual([]);
    keys.write("\u0003");
    await until(() => ends.length === 1, "the end");
    screen.close();
  });

  it("knows what was typed and not sent, and begins with it", async () => {
    const entered: string[] = [];
    const onLine = (line: string) => void entered.push(line);
    const { terminal, keys, screen } = open(40, { ...silent, onLine }, "kept");
    expect(terminal.beforeCursor).toBe("lobby> kept");
    const enter = async (typed: string) => {
      keys.write(`${typed}\r`);
      await until(() => entered.at(-1)?.endsWith(typed) === true, typed);
    };
    expect(screen.draft).toBe("kept");
    await enter(" text");
    expect([entered, screen.draft]).toEqual([["kept text"], ""]);
    keys.write("in the way\u0003");
    await enter("/quit");
    expect(screen.draft).toBe("in the way");
    await enter("something else");
    expect(screen.draft).toBe("");
    keys.write("half a line");
    await until(() => terminal.beforeCursor === "lobby> half a line", "it is shown");
    screen.close();
    expect(screen.draft).toBe("half a line");
  });

  it("does not send what stands in the input when the window is closed", async () => {
    const events: string[] = [];
    const onLine = (line: string) => void events.push(line);
    const onEnd = () => void events.push("end");
    const { keys, screen } = open(40, { ...silent, onLine, onEnd });
    keys.setRawMode = () => {
      throw new Error("setRawMode EIO");
    };
    keys.end("half a line");
    await until(() => events.length > 0, "the end");
    screen.close();
    expect([events, screen.draft]).toEqual([["end"], "half a line"]);
  });

  it("Ctrl-Z stops the whole job, with the terminal as a shell wants it; then the chat is back", async () => {
    const { terminal, keys, screen } = open(30);
    let isRaw = true;
    keys.setRawMode = (on) => {
      isRaw = on;
    };
    const seen = () => ({ isRaw, modes: [...terminal.modes], lines: terminal.lines });
    const stopped: unknown[] = [];
    const kill = vi.spyOn(process, "kill").mockImplementation((...job) => {
      stopped.push(job, seen());
      return true;
    });
    screen.print("a line");
    keys.write("half\u001a");
    await until(() => stopped.length > 0, "it was stopped");
    kill.mockRestore();
    expect(stopped).toEqual([[0, "SIGTSTP"], { isRaw: false, modes: [], lines: ["a line"] }]);
    expect(seen()).toEqual({
      isRaw: true,
      modes: ["2004", "1004"],
      lines: ["a line", " status", "lobby> half"],
    });
    screen.close();
  });

  it("without a terminal is plain lines, the status among them when it changes", async () => {
    const terminal = new TinyTerminal(200);
    const input = keyboard();
    const entered: string[] = [];
    let ended = false;
    const screen = new PlainScreen(input, terminal, {
      ...silent,
      onLine: (line) => void entered.push(line),
      onEnd: () => {
        ended = true;
      },
    });
    screen.setStatus("connected");
    screen.setStatus("connected");
    screen.print("a line");
    input.end("one\ntwo");
    await until(() => ended, "the end");
    expect(entered).toEqual(["one", "two"]);
    expect(terminal.lines).toEqual(["-- connected", "a line"]);
  });
});
