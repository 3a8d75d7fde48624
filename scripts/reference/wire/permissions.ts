// Who may call an operation. Its option says what they must show. The rest comes from the tables
// that the chat's test of permissions runs against the real service, so the page can't be untrue.
import {
  BY_SCOPE,
  ELSEWHERE,
  IN_ROOMS,
} from "../../../packages/chat/src/service/access.test.data.ts";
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
  const byRole = ELSEWHERE.filter(isOwn).flatMap(({ expected, when = "call it" }) => {
    if (expected.owner !== "ok") return [];
    if (expected.member === "ok")
      return expected.guest === "denied" ? `A guest may not ${when}.` : [];
    return `Only the instance${expected.admin === "ok" ? "'s owner and admins" : " owner"} may ${when}.`;
  });
  const sentence = [CALLERS[options?.auth ?? ""], ...byRole, ...forBots(camelCase(name))].join(" ");
  const rows = IN_ROOMS.filter(isOwn).map(({ when, expected }) => [
    when ?? "call it",
    ...Object.keys(IN_ROOM).map((who) => answerOf(expected[who as keyof typeof IN_ROOM])),
  ]);
  if (rows.length === 0) return [sentence];
  return [sentence, table(["who may", ...Object.values(IN_ROOM)], rows)];
}

function forBots(name: string): string[] {
  return Object.entries(BY_SCOPE)
    .filter(([, names]) => names.some((one) => one === name))
    .map(([scope]) =>
      scope === "any" ? "Bots may call it." : `A bot needs the scope \`${scope}\`.`,
    );
}

/** The fixture has no app and no button, so these refusals come after the check of permissions. */
const ALLOWED = ["ok", "away/action", "action"];

function answerOf(expected: string): string {
  if (ALLOWED.includes(expected)) return "yes";
  return expected.startsWith("ok/") ? "in a public room" : "no";
}
