// Lets reminders and scheduled messages come due. It keeps nothing: the state says what waits, and
// apply skips whatever is no longer due. So any number of leaders may try the same one.
import { dueLater, dueRepeatingReminders, NEXT_DUE } from "@parley/chat/messages";
import type { JobFactory } from "./job-host.ts";

/** A longer backlog goes on with the next step, so that it leaves people's writes some room. */
const ROUNDS_PER_STEP = 10;

export const laterJob: JobFactory = (host) => {
  const nextDueMs = () => NEXT_DUE.in(host.accessCache).get(0);
  return {
    kind: "leader",
    runsInTrial: true,
    name: "later",
    plural: "reminders and scheduled messages",
    results: ["fired"],
    hasWork: () => nextDueMs() !== undefined,
    begin: (turn) => ({
      async step() {
        for (let round = 0; round < ROUNDS_PER_STEP && !turn.isOver; round += 1) {
          const nowMs = Math.floor(host.clock.wallMs());
          if ((nextDueMs() ?? Number.POSITIVE_INFINITY) > nowMs) return;
          const ids = await host.ask(dueLater, { nowMs });
          const occurrences = await host.ask(dueRepeatingReminders, { nowMs });
          const proposals = [
            ...ids.map((id) => host.propose("fireLater", { id })),
            ...occurrences.map((occurrence) => host.propose("fireRepeatingReminder", occurrence)),
          ];
          await Promise.all(proposals.map((proposal) => proposal.then(() => turn.count("fired"))));
        }
      },
    }),
  };
};
