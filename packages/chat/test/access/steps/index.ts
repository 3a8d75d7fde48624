// All that can happen in the company. Admins, members and guests do whatever the chat lets them.
// The owner, the operator, the directory and the provider are trusted, so they act in good faith.
import { ACCOUNT_STEPS } from "./admins.ts";
import { APP_STEPS } from "./apps.ts";
import { BOT_STEPS } from "./bots.ts";
import { OUTSIDE_STEPS } from "./outside.ts";
import { OWN_STEPS } from "./own.ts";
import { ROOM_STEPS } from "./rooms.ts";
import type { Step } from "./turn.ts";

export const STEPS = {
  ...ACCOUNT_STEPS,
  ...OWN_STEPS,
  ...OUTSIDE_STEPS,
  ...ROOM_STEPS,
  ...BOT_STEPS,
  ...APP_STEPS,
} satisfies Record<string, Step>;
export type StepName = keyof typeof STEPS;

/** How often a step is drawn, if not twice. What destroys is rare, or little else would happen. */
export const WEIGHTS: Partial<Record<StepName, number>> = {
  ...{ createAccount: 6, usePasswordLink: 8, finishSignOn: 8, provisionPerson: 6, setEmail: 5 },
  ...{ setAccountActive: 6, createPasswordLink: 4, inviteMember: 5, mailLink: 3, login: 3 },
  ...{ "give a leaver's address to a newcomer": 5, linkProvider: 3, removeMember: 3 },
  ...{ removeAccount: 0.5, deleteAccount: 0.5, transferOwnership: 1.5, makeOwner: 0.5 },
  ...{ "lock everybody out of a room": 1, "open a room's history": 0.5 },
  "help somebody in whose id has changed": 1,
  "bring one's bot into a room": 1,
  ...{ schedulePost: 4, fireLater: 0.5, authorizeApp: 3, "redeem an app's code": 1 },
  ...{ deleteBot: 0.5, revokeBotToken: 0.5, updateTeam: 0.5, logout: 0.5, updateRoom: 1 },
};
