import type { DeferredAdditions } from "../../../core/feature.ts";
import { goToView } from "../../../ui/route.ts";
import { ViewEntry } from "../../../ui/sidebar-entry.tsx";
import { RemindItem, RoomRemindersItem } from "./remind.tsx";
import { ScheduledLine, SendLaterButton } from "./send-later.tsx";
import { isDue, useLater } from "./state.ts";
import { t, unfilled } from "./texts.ts";

export const additions: DeferredAdditions = {
  sidebarEntries: [{ rank: 50, barRank: 15, View: LaterEntry }],
  messageMenu: [{ rank: 25, View: RemindItem }],
  roomMenu: [{ rank: 30, View: RoomRemindersItem, isForVisitors: true }],
  composerButtons: [{ rank: 10, View: SendLaterButton }],
  underMessages: [{ rank: 7, View: ScheduledLine }],
  commands: [
    {
      rank: 52,
      name: "remind",
      syntax: "any",
      about: () => t("command.remind"),
      run: async (context, line) =>
        (await import("./on-demand/remind-command.tsx")).remindCommand(context, line),
    },
    {
      rank: 54,
      name: "later",
      syntax: "none",
      about: () => t("command.later"),
      run: () => goToView("later"),
    },
  ],
  problems: {
    INVALID_ARGUMENT: { due: unfilled("later.badTime"), reminder: unfilled("later.badText") },
    TOO_LARGE: { reminder: unfilled("later.longText") },
    LIMIT_REACHED: { later: unfilled("later.limit"), reminders: unfilled("later.roomLimit") },
  },
};

function LaterEntry() {
  const count = useLater()?.filter(isDue).length ?? 0;
  return (
    <ViewEntry icon="clock" label={t("later.title")} view="later">
      {count > 0 && (
        <span className="badge plain">
          {count}
          <span className="sr-only"> {t("later.dueCount")}</span>
        </span>
      )}
    </ViewEntry>
  );
}
