// Who may call an operation. Its option says what they must show. The rest comes from the samples
// that the chat's test of permissions runs against the real service, so the page can't be untrue.
import type { OperationName } from "@parley/protocol";
import {
  CALLS_BY_ROLE,
  CALLS_IN_ROOMS,
  SAMPLES,
} from "../../../packages/chat/test/samples/index.ts";
import {
  type MemberOutcome,
  type Outcome,
  outcomeIn,
} from "../../../packages/chat/test/samples/permissions.ts";
import { camelCase, type Method } from "../../generate/contract.ts";
import { table } from "../markdown.ts";

const CALLERS: Readonly<Record<string, string>> = {
  AUTH_NONE: "Anybody may call it, without a token.",
  AUTH_ACCOUNT: "It needs a token.",
  AUTH_OPERATOR: "It is for operators.",
  AUTH_OPERATOR_UNLESS_LOOPBACK: "It is for operators, or for anybody on a loopback-only server.",
};

const IN_ROOM = {
  stranger: "non-member of a public room",
  muted: "muted member",
  member: "member",
  admin: "admin",
  owner: "room owner",
  blocked: "blocked in a direct room",
  guest: "a guest in it",
  moderator: "an instance admin outside it",
} as const;

/** A sentence, and for an operation in a room a table. */
export function permissionsOf({ name, options }: Method): [string, ...string[]] {
  const isOwn = (row: { name: string }) => row.name === camelCase(name);
  const byRole = CALLS_BY_ROLE.filter(isOwn).flatMap(({ byRole: expected, when = "call it" }) => {
    if (expected.owner !== "ok") return [];
    if (expected.member === "ok")
      return expected.guest === "PERMISSION_DENIED" ? `A guest may not ${when}.` : [];
    return `Only the instance${expected.admin === "ok" ? "'s owner and admins" : " owner"} may ${when}.`;
  });
  const sentence = [CALLERS[options?.auth ?? ""], ...byRole, ...forBots(camelCase(name))].join(" ");
  const rows = CALLS_IN_ROOMS.filter(isOwn).map(({ when, inRoom }) => [
    when ?? "call it",
    ...Object.keys(IN_ROOM).map((who) => answerOf(inRoom[who as keyof typeof IN_ROOM])),
  ]);
  if (rows.length === 0) return [sentence];
  return [sentence, table(["who may", ...Object.values(IN_ROOM)], rows)];
}

function forBots(name: string): string[] {
  // The cluster's operations have no samples.
  const scope = SAMPLES[name as OperationName]?.scope;
  if (scope === undefined) return [];
  return [scope === "any" ? "Bots may call it." : `A bot needs the scope \`${scope}\`.`];
}

/** The fixture has no app and no button, so these refusals come after the check of permissions. */
const ALLOWED: readonly Outcome[] = ["ok", "APP_UNAVAILABLE", "ACTION_NOT_FOUND"];

function answerOf(expected: MemberOutcome): string {
  if (!ALLOWED.includes(outcomeIn("public", expected))) return "no";
  return ALLOWED.includes(outcomeIn("private", expected)) ? "yes" : "in a public room";
}
