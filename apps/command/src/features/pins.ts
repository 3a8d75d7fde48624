// Pinned messages.
import { inRoom } from "../connect/kinds.ts";
import { MESSAGE } from "../connect/options.ts";
import { type Commands, flag } from "../framework/entry.ts";
import { slash } from "../terminal/slash.ts";
import { staleRemark } from "../text/format.ts";
import { linesOf, messageLine } from "../text/messages.ts";

export const commands: Commands = {
  pin: inRoom({
    help: "pin a message",
    takes: { seq: MESSAGE, remove: flag("--remove", "unpin it") },
    async run({ seq, remove }, { call, print, roomId }) {
      const reply = await call("pin", { roomId, seq, pinned: !remove });
      print(reply, `#${seq} is ${remove ? "not " : ""}pinned.`);
    },
  }),

  pins: inRoom({
    help: "list a room's pinned messages, latest first",
    async run(_, { call, print, roomId }) {
      const reply = await call("listPins", { roomId });
      print(reply, staleRemark(reply.staleMs), linesOf(reply.messages));
    },
  }),
};

export const slashCommands = [
  slash("/pin N [off]", "pin or unpin message N", ({ open }, args) =>
    open.call("pin", { seq: args.seq, pinned: !args.is("off", args.rest) }),
  ),

  slash("/pins", "list pinned messages", async ({ out, open, named }) => {
    const { messages } = await open.call("listPins");
    if (messages.length === 0) out.note("no pinned messages");
    for (const message of messages) out.print(messageLine(named(message)));
  }),
];
