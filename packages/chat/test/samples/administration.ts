import * as fc from "fast-check";
import { UNKNOWN } from "../support/permission-fixture.ts";
import type { Situations } from "../support/refusals.ts";
import { accountId, choice, maybe, RARE, requestId, roomId, word } from "./fields.ts";
import { ADMINS, EVERYBODY, OWNER } from "./permissions.ts";
import type { Samples } from "./sample.ts";

export const samples = {
  recordAct: {
    command: { action: word, actorId: accountId, actor: word, accountId, detail: word },
    weight: RARE,
  },
  listAudit: { calls: [{ byRole: ADMINS }] },
  getOwnPerson: { calls: [{ byRole: EVERYBODY }] },
  listPeople: { calls: [{ byRole: ADMINS }] },
  listPublicRooms: { calls: [{ byRole: ADMINS }] },
  getOverview: { calls: [{ byRole: ADMINS }] },
  listCredentials: { calls: [{ byRole: ADMINS, request: () => ({ username: "paul" }) }] },
  reviewAccess: { calls: [{ byRole: ADMINS }] },
  forgetRestriction: {
    calls: [{ byRole: OWNER, request: () => ({ accountId: 3 }) }],
    command: { accountId, likeness: fc.constantFrom(0, 1, 3) },
    weight: RARE,
  },
  listLegalHolds: { calls: [{ byRole: OWNER }] },
  setRetention: {
    calls: [{ byRole: ADMINS, request: () => ({ keepMs: 86_400_000 }) }],
    command: {
      roomId: fc.oneof(fc.constant(0), roomId),
      keepMs: maybe(fc.constantFrom(0, 5_000)),
      hold: choice,
      requestId,
    },
    weight: RARE,
  },
  getRetention: { calls: [{ byRole: EVERYBODY }] },
  previewRetention: { calls: [{ byRole: ADMINS, request: () => ({ keepMs: 86_400_000 }) }] },
  expireMessages: { command: { roomId }, weight: RARE },
  sweep: { command: {}, weight: RARE },
  updateTeam: {
    calls: [
      { byRole: ADMINS, request: () => ({ name: "Acme" }) },
      {
        when: "change how long the audit log is kept",
        byRole: OWNER,
        request: () => ({ auditDays: 30 }),
      },
    ],
    command: {
      name: maybe(word),
      passwordsOff: choice,
      factorRule: maybe(fc.nat(4)),
      language: fc.constantFrom(undefined, undefined, "de"),
      requestId,
    },
    weight: RARE,
  },
  getTeam: { calls: [{ byRole: EVERYBODY }] },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "retention is for a room that is not there"({ smallWorld }) {
    const { root } = await smallWorld();
    await root("setRetention", { roomId: UNKNOWN, keepMs: 60_000 });
    await root("previewRetention", { roomId: UNKNOWN, keepMs: 60_000 });
  },
};
