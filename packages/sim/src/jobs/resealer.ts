// Each new leader encrypts the second factors anew and replaces the keys of links, as at the end of
// a rotation of secrets. Whichever of its commands are lost or repeated, every factor still opens.
import { STATE_VERSION_0_5_0 } from "@parley/chat";
import { CACHED_SEAL_KEY, factorPurpose, factorsAfter } from "@parley/chat/identity";
import type { LeaderJob } from "@parley/jobs";
import type { ChatJobHost } from "@parley/node/jobs";
import type { Coverage } from "../coverage.ts";
import type { Report } from "../observer.ts";

const PROPERTY = "second factors outlast resealing";
const RESEAL_MS_MAX = 5_000;

interface Parts {
  readonly report: Report;
  readonly coverage: Coverage;
}

export function resealerOn(
  host: ChatJobHost,
  { report, coverage }: Parts,
  isCalm: () => boolean,
): LeaderJob {
  const { accessCache, clock } = host;
  return {
    kind: "leader",
    name: "resealer",
    plural: "resealed factors",
    hasWork: () =>
      !isCalm() &&
      accessCache.stateVersion >= STATE_VERSION_0_5_0 &&
      CACHED_SEAL_KEY.in(accessCache).has(0),
    async begin() {
      const { secrets } = host.node;
      const deadlineMs = clock.monotonicMs() + RESEAL_MS_MAX;
      await secrets.reseal({ identity: undefined, remote: "", deadlineMs });
      for (const { accountId, sealedSecret } of await host.ask(factorsAfter, { accountId: 0 })) {
        coverage.add("factors-resealed");
        if (secrets.unprotect(factorPurpose(accountId), sealedSecret) === undefined)
          report({ property: PROPERTY, detail: `that of account ${accountId} no longer opens` });
      }
      return { step: async () => {} };
    },
  };
}
