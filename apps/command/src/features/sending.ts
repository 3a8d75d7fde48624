// Sending messages.
import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import type { OutboxFile, ParleyClient, SendOptions } from "@parley/client";
import { UsageError } from "@parley/platform/usage-error";
import { LIMITS, ParleyError, type Room, StatusCode } from "@parley/protocol";
import { givenPath } from "@parley/server/config/paths";
import { type Connected, withAccount } from "../connect/connection.ts";
import { inRoom, MESSAGE, ROOM, unconnected } from "../connect/kinds.ts";
import { absencesIn, destination, openDirect, roomTitle } from "../connect/rooms.ts";
import { fromOne } from "../framework/arguments.ts";
import { type Action, argument, type Commands, flag, option, rest } from "../framework/entry.ts";
import { describeError, exitCodeOf } from "../framework/run.ts";
import { uploadPath } from "./file-transfer.ts";
import { forwardable, forwardOf } from "./forwarding.ts";

/** Lines of standard input that are being sent at once. */
const IN_FLIGHT_MAX = 256;
const WORDS = rest("[text...]", "message text (- for standard input)");
const ID = option("--id <id>", "client message id, which makes retries safe");

export const commands: Commands = {
  send: unconnected({
    help: "send a message",
    takes: {
      to: ROOM,
      words: WORDS,
      replyToSeq: option("--reply-to <n>", "reply to this message", fromOne),
      threadRootSeq: option("--thread <n>", "post in this message's thread", fromOne),
      id: ID,
      paths: option("--file <path>", "attach a file; repeat for up to 8", addPath),
      cameraData: flag(
        "--no-camera-data",
        "remove the place, time and camera from attached photos",
      ),
      stdin: flag("--stdin", "send each line of standard input as a message"),
    },
    async run({ to, words, replyToSeq, threadRootSeq, id, paths = [], stdin, ...flags }) {
      if (!stdin && words.length === 0 && paths.length === 0) {
        throw new UsageError("Nothing to send. Add some text or a file.");
      }
      if (stdin && paths.length > 0) {
        throw new UsageError("--file can't be used with --stdin.");
      }
      if (paths.length > LIMITS.filesPerMessageMax) {
        throw new UsageError(`You can attach at most ${LIMITS.filesPerMessageMax} files.`);
      }
      if (stdin && id !== undefined) {
        throw new UsageError("--id can't be used with --stdin.");
      }
      const body = stdin ? "" : await textOf(words);
      await withAccount(flags, async (connected) => {
        const { client } = connected;
        const room = await destination(connected, to);
        const clientMessageId = id ?? (paths.length > 0 ? randomUUID() : undefined);
        const files: OutboxFile[] = [];
        for (const path of paths) {
          const key = `${clientMessageId}/${files.length}`;
          files.push(await uploadPath(client, path, { key, keepsCameraData: flags.cameraData }));
        }
        const options = { replyToSeq, threadRootSeq, clientMessageId, files };
        const send = (text: string) => sendOne(connected, room, text, options);
        await (stdin ? sendLines(client, send, flags.json) : send(body));
      });
    },
  }),

  dm: unconnected({
    help: "send a direct message to a person or a group",
    takes: { account: argument("<account>", "username, or several: ann,bob"), words: WORDS },
    async run({ account, words, ...flags }) {
      const body = await textOf(words);
      await withAccount(flags, async (connected) => {
        const room = await openDirect(connected, account);
        if (words.length > 0) await sendOne(connected, room, body);
        else connected.print({ room }, `The conversation with ${account} is room ${room.id}.`);
      });
    },
  }),

  forward: inRoom({
    help: "forward a message and its files",
    takes: {
      seq: MESSAGE,
      to: argument("<to>", "where to send it, in the same form as room"),
      comment: rest("[text...]", "your comment (- for standard input)").map(textOf),
      id: ID,
    },
    async run({ seq, to, comment, id }, connected) {
      const message = await forwardable(connected, connected.roomId, seq);
      const room = await destination(connected, to);
      const { body, ...options } = await forwardOf(connected.client, message, comment, id);
      await sendOne(connected, room, body, options);
    },
  }),
};

function addPath(text: string, before: string[] = []): string[] {
  return [...before, givenPath(text)];
}

async function sendOne(connected: Connected, room: Room, body: string, options?: SendOptions) {
  const { client, deadlineMs, print } = connected;
  const signal = AbortSignal.timeout(deadlineMs);
  const queued = client.enqueue(room.id, body, { ...options, signal });
  try {
    const sent = await queued.committed;
    const stored = `#${sent.message.seq} in ${roomTitle(room)}, on ${sent.replicas} nodes`;
    print(sent, [stored, ...absencesIn(room)].join("; "));
  } catch (cause) {
    const error = ParleyError.from(cause);
    if (error.reason !== "CANCELLED") throw error;
    const why = error.cause instanceof ParleyError ? `: ${error.cause.message}` : "";
    throw new ParleyError(
      "OUTCOME_UNKNOWN",
      `No answer within ${deadlineMs / 1_000} s${why}. Retry with --id ${queued.clientMessageId}, and it won't be sent twice.`,
    );
  }
}

/** A lone `-` stands for all of standard input. */
export async function textOf(words: readonly string[]): Promise<string> {
  if (words.length !== 1 || words[0] !== "-") return words.join(" ");
  let input = "";
  for await (const part of process.stdin.setEncoding("utf8")) {
    input += part;
    // It may never end.
    if (input.length > LIMITS.bodyBytesMax) {
      const message = `Standard input is over the message limit of ${LIMITS.bodyBytesMax} bytes. Use --file to send it as a file.`;
      throw new ParleyError("TOO_LARGE", message);
    }
  }
  if (input.trim() === "") throw new UsageError("Nothing to send: standard input is empty.");
  return input.trimEnd();
}

/** Whether the sender or the room is the problem, so that later lines would fail too. */
function concernsAll({ code }: ParleyError): boolean {
  return (
    code === StatusCode.UNAUTHENTICATED ||
    code === StatusCode.PERMISSION_DENIED ||
    code === StatusCode.NOT_FOUND
  );
}

/** Sends the lines in order, pipelined. A refused line is reported, and the rest go on. */
async function sendLines(client: ParleyClient, send: Action<string>, asJson: boolean) {
  const lines = createInterface({ input: process.stdin });
  const underWay = new Set<Promise<void>>();
  let end: ParleyError | undefined;
  const finish = (error: ParleyError): void => {
    end ??= error;
    lines.close();
  };
  // Otherwise the messages would wait for the next sign-in.
  client.onSignedOut(() => finish(new ParleyError("UNAUTHENTICATED", "Your session has ended.")));
  const refused = (cause: unknown, number: number) => {
    const error = ParleyError.from(cause);
    if (concernsAll(error)) return finish(error);
    const told = new ParleyError(error.reason, `Line ${number}: ${error.message}`);
    process.stderr.write(`${describeError(told, asJson)}\n`);
    process.exitCode ??= exitCodeOf(error);
  };
  let count = 0;
  for await (const line of lines) {
    if (end !== undefined) break;
    count += 1;
    if (line.trim() === "") continue;
    const number = count;
    const one = send(line).catch((cause: unknown) => refused(cause, number));
    underWay.add(one);
    void one.finally(() => underWay.delete(one));
    if (underWay.size >= IN_FLIGHT_MAX) await Promise.race(underWay);
  }
  await Promise.all(underWay);
  if (end !== undefined) throw end;
}
