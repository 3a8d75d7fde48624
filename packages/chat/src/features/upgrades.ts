// The leader's own command; see state-version.ts.
import { RaiseStateVersionCommand } from "@parley/protocol";
import { ensure, isId } from "../checks.ts";
import { logged, NO_BYTES } from "../operation.ts";

export const raiseStateVersion = logged("raiseStateVersion", RaiseStateVersionCommand, {
  since: 1,
  check: ({ stateVersion }) => ensure(isId(stateVersion), "A version must be a positive number."),
  retryKey: "idempotent",
  applyAnonymous({ state, changes }, { stateVersion }) {
    if (stateVersion > state.stateVersion) {
      state.meta.stateVersion = stateVersion;
      changes.push({ kind: "state-version", stateVersion });
    }
    return NO_BYTES;
  },
});
