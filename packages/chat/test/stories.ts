// Runs of commands that build on each other, which chance alone would hardly ever draw.
// They use the accounts, rooms and messages of the prologue in arbitrary-log.ts.
import { messageOf, SendCommand, UploadCommand } from "@parley/protocol";
import type { CommandName, CommandOf, Op } from "../src/operation.ts";

type Step = readonly [accountId: number, op: Op];

function by<N extends CommandName>(accountId: number, $case: N, value: CommandOf<N>): Step {
  return [accountId, { $case, value } as Op];
}

function says(accountId: number, roomId: number, id: string, more?: Partial<SendCommand>): Step {
  const fields = { roomId, body: "hello", clientMessageId: id, ...more };
  return by(accountId, "send", messageOf(SendCommand, fields));
}

const data = Uint8Array.of(1, 2, 3, 4);
const FILE = { name: "a.png", size: 4, sha256: new Uint8Array(32), data, preview: data };

/** `id` differs from one telling to the next. */
export const STORIES: readonly ((id: string) => Step[])[] = [
  (id) => [
    by(1, "upload", messageOf(UploadCommand, { ...FILE, clientFileId: id })),
    says(1, 5, id, { clientFileIds: [id] }),
  ],
  (id) => [by(1, "block", { accountId: 2, blocked: true }), says(2, 9, id)],
  (id) => [
    by(1, "muteMember", { roomId: 5, accountId: 3, muted: true, durationMs: 60_000 }),
    says(3, 5, id),
  ],
  (id) => [
    says(4, 6, id, { afterClientMessageId: "never sent" }),
    by(4, "delete", { roomId: 6, seqs: [4] }),
  ],
  () => [by(2, "createRoom", { name: "Room 0", nameKey: "room 0", visibility: 1, topic: "" })],
];
