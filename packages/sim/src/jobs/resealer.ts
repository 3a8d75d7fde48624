// Once a second factor exists, the sealing secret is replaced. From then on each leader encrypts
// the factors anew and replaces the keys of links, as at the end of a rotation. Whichever commands
// are lost or repeated, the new secret alone opens the factors afterwards.
import { STATE_VERSION_0_5_0 } from "@parley/chat";
import { CACHED_SEAL_KEY, factorPurpose, factorsAfter } from "@parley/chat/identity";
import { formatSealingSecrets, Seals } from "@parley/chat/service";
import type { LeaderJob } from "@parley/jobs";
import type { ChatJobHost } from "@parley/node/jobs";
import type { Coverage } from "../coverage.ts";
import type { Report } from "../observer.ts";

const PROPERTY = "second factors outlast resealing";
const RESEAL_MS_MAX = 5_000;
const OLD_SECRET = "the old sealing secret";
const NEW_SECRET = "the new sealing secret";

export class Resealer {
  /** What every server's file holds. */
  sealingText = OLD_SECRET;
  readonly #report: Report;
  readonly #coverage: Coverage;

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  jobOn(host: ChatJobHost, isCalm: () => boolean): LeaderJob {
    const { accessCache } = host;
    return {
      kind: "leader",
      name: "resealer",
      plural: "resealed factors",
      hasWork: () =>
        !isCalm() &&
        accessCache.stateVersion >= STATE_VERSION_0_5_0 &&
        CACHED_SEAL_KEY.in(accessCache).has(0),
      begin: () => {
        let isDone = false;
        const step = async () => {
          if (!isDone && !isCalm()) isDone = await this.#reseal(host);
        };
        return { step };
      },
    };
  }

  /** Resolves with false while there is no factor. */
  async #reseal(host: ChatJobHost): Promise<boolean> {
    const { node, clock } = host;
    const before = await host.ask(factorsAfter, { accountId: 0 });
    if (before.length === 0) return false;
    this.sealingText = formatSealingSecrets([NEW_SECRET, OLD_SECRET]);
    const deadlineMs = clock.monotonicMs() + RESEAL_MS_MAX;
    await node.secrets.reseal({ identity: undefined, remote: "", deadlineMs });
    const onlyNew = new Seals(node, { sealingSecret: NEW_SECRET });
    const after = await host.ask(factorsAfter, { accountId: 0 });
    for (const { accountId, revision, sealedSecret } of after) {
      // One that was added meanwhile may have been encrypted before the secret changed.
      const wasThere = before.some((one) => one.revision === revision);
      if (wasThere) this.#coverage.add("factors-resealed");
      const secrets = wasThere ? onlyNew : node.secrets;
      if (secrets.unprotect(factorPurpose(accountId), sealedSecret) === undefined)
        this.#report({ property: PROPERTY, detail: `that of account ${accountId} does not open` });
    }
    return true;
  }
}
