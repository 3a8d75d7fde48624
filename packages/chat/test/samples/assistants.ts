import { LIMITS } from "@parley/protocol";
import * as fc from "fast-check";
import { SECRET } from "../support/permission-fixture.ts";
import type { Situations } from "../support/refusals.ts";
import { flag, madeId, maybe, RARE, requestId, token, word } from "./fields.ts";
import { ADMINS, EVERYBODY, everybodyGets, OWNER } from "./permissions.ts";
import type { Samples } from "./sample.ts";

const scopes = fc.record({ privateRooms: flag, conversations: flag, write: flag });

export const samples = {
  setAssistantsAllowed: {
    calls: [{ byRole: OWNER, request: () => ({ allowed: true }) }],
    command: { allowed: flag, requestId },
  },
  createAssistantToken: {
    calls: [{ byRole: EVERYBODY, request: () => ({ name: "Helper", secret: SECRET }) }],
    command: { name: word, scopes: maybe(scopes), tokenHash: token },
    sharedWith: "admins",
  },
  listAssistants: {
    calls: [
      { when: "list their own", byRole: EVERYBODY },
      { when: "list everybody's", byRole: ADMINS, request: () => ({ everybody: true }) },
    ],
  },
  revokeAssistant: {
    calls: [{ byRole: everybodyGets("SESSION_NOT_FOUND"), request: () => ({ assistantId: 2 }) }],
    command: { assistantId: madeId, requestId },
    weight: RARE,
  },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "assistants are turned off, or somebody has too many"({ smallWorld }) {
    const { asRoot, root } = await smallWorld();
    await root("createAssistantToken", { name: "Helper", secret: SECRET });
    await asRoot("setAssistantsAllowed", { allowed: true });
    for (let at = 0; at <= LIMITS.assistantsPerAccountMax; at += 1)
      await root("createAssistantToken", { name: "Helper", secret: `${SECRET}${at}` });
  },
};
