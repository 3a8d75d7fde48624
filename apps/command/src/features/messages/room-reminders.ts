// A room's repeating reminders, for its admins. `remind` in scheduled.ts sets them.
import { managingRoom, signedIn } from "../../connect/kinds.ts";
import { fromOne } from "../../framework/arguments.ts";
import { argument, type Commands } from "../../framework/entry.ts";
import { printable, staleRemark } from "../../text/format.ts";
import { laterLine } from "../../text/later.ts";
import { roomTitle } from "../../text/rooms.ts";

export const commands: Commands = {
  "room reminders": managingRoom({
    help: "list your repeating reminders in a room, or as its admin everybody's",
    async run(_, { call, print, room, roomId }) {
      const reply = await call("listRoomReminders", { roomId });
      const lines = reply.reminders.flatMap(({ item, author }) =>
        item ? `${laterLine(item, roomTitle(room))} (set by ${printable(author)})` : [],
      );
      const isEmpty = lines.length === 0 && process.stdout.isTTY === true;
      print(reply, staleRemark(reply.staleMs), lines, isEmpty && "No reminders that you can stop.");
    },
  }),

  "room stop-reminder": signedIn({
    help: "stop a room's repeating reminder",
    takes: { id: argument("<id>", "its number in `parley room reminders`", fromOne) },
    run: async ({ id }, { call, print }) =>
      print(await call("stopRoomReminder", { id }), "Stopped."),
  }),
};
