// The samples of all subjects; see sample.ts.
import { OPERATIONS, type OperationName } from "@parley/protocol";
import * as fc from "fast-check";
import type { Op } from "../../src/framework/operation.ts";
import type { Place } from "../support/permission-fixture.ts";
import type { Situations } from "../support/refusals.ts";
import * as administration from "./administration.ts";
import * as apps from "./apps.ts";
import * as assistants from "./assistants.ts";
import * as calls from "./calls.ts";
import * as cluster from "./cluster.ts";
import * as files from "./files.ts";
import * as identity from "./identity.ts";
import * as importExport from "./import-export.ts";
import * as messages from "./messages.ts";
import * as notifications from "./notifications.ts";
import type { ByRole, InRoom } from "./permissions.ts";
import * as rooms from "./rooms.ts";
import type { Call, Samples } from "./sample.ts";

/** If the compiler misses a property here, add that sample to its subject's file. */
export const SAMPLES: Samples = {
  ...administration.samples,
  ...apps.samples,
  ...assistants.samples,
  ...calls.samples,
  ...cluster.samples,
  ...files.samples,
  ...identity.samples,
  ...importExport.samples,
  ...messages.samples,
  ...notifications.samples,
  ...rooms.samples,
};

export const SITUATIONS: Situations = {
  ...administration.situations,
  ...apps.situations,
  ...assistants.situations,
  ...calls.situations,
  ...cluster.situations,
  ...files.situations,
  ...identity.situations,
  ...importExport.situations,
  ...messages.situations,
  ...notifications.situations,
  ...rooms.situations,
};

/** A sample's call, with the name of its operation. */
export type NamedCall = {
  readonly name: OperationName;
  readonly when?: string;
  readonly request: (place: Place, me: string) => object;
} & ({ readonly inRoom: InRoom } | { readonly byRole: ByRole });

export const CALLS: readonly NamedCall[] = (Object.keys(OPERATIONS) as OperationName[]).flatMap(
  (name) => {
    // The reference is first generated before a new operation has its sample.
    const calls: readonly Call<object>[] = SAMPLES[name]?.calls ?? [];
    return calls.map((call) => ({ name, request: () => ({}), ...call }));
  },
);
export const CALLS_IN_ROOMS = CALLS.filter((call) => "inRoom" in call);
export const CALLS_BY_ROLE = CALLS.filter((call) => "byRole" in call);

/** Any command, with random fields. */
export const arbitraryOp: fc.Arbitrary<Op> = fc.oneof(
  ...Object.entries(SAMPLES).flatMap(([$case, sample]) => {
    if (!("command" in sample)) return [];
    const arbitrary = fc.record<object>(sample.command).map((value) => ({ $case, value }) as Op);
    // fast-check takes only whole weights.
    return { arbitrary, weight: Math.round(10 * (sample.weight ?? 1)) };
  }),
);
