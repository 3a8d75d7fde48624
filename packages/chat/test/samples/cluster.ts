import * as fc from "fast-check";
import { STATE_VERSION } from "../../src/state-version.ts";
import type { Situations } from "../support/refusals.ts";
import { accountId, someId, text } from "./fields.ts";
import type { Samples } from "./sample.ts";

export const samples = {
  beginEpoch: {
    command: {
      afterRevision: someId,
      clusterId: text("", "old"),
      backTo: text("2027-01-31T09:00:00.000Z"),
      recovered: fc.boolean(),
      trial: fc.boolean(),
      // After it, hardly any command of the log has a sign-in.
      endSignIns: fc.nat(9).map((tenth) => tenth === 5),
      revokeTokens: fc.boolean(),
      dropOverdue: fc.boolean(),
    },
  },
  advanceJobCursor: {
    command: {
      job: text("mail", "hooks"),
      revision: someId,
      lanes: fc.array(fc.record({ lane: accountId, revision: someId }), { maxLength: 3 }),
    },
  },
  putClusterRecord: {
    command: {
      key: fc.integer({ min: 0, max: 2 }),
      expectedRevision: fc.oneof(fc.constant(0), someId),
      value: text("", "{}"),
    },
  },
  raiseStateVersion: {
    command: {
      stateVersion: fc.oneof(fc.constant(STATE_VERSION), fc.constantFrom(0, 1, 19)),
    },
  },
} satisfies Partial<Samples>;

export const situations: Situations = {};
