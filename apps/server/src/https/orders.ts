// The leader orders the certificates: one for the chat's name, and one for each data node's. Each
// name has an order of its own, so none depends on a dead node. The challenge is replicated before
// the authority is told, so whichever node it asks can answer.
import { X509Certificate } from "node:crypto";
import type { HttpsConfig } from "@parley/config";
import type { Steps, Turn } from "@parley/jobs";
import { reasonOf } from "@parley/platform/errors";
import type { SealedRecord } from "../records.ts";
import {
  type Attempt,
  afterCheck,
  afterFailure,
  afterJoin,
  isCheckDue,
  NO_ATTEMPT,
  type Timing,
} from "./attempts.ts";
import { isDue, type Pair } from "./certificates.ts";
import type { Issued } from "./issued.ts";
import type { Obstacle } from "./name-check.ts";

/** For the followers to apply the challenge. */
const SPREAD_MS = 1_000;

export interface OrdersParts {
  readonly acme: HttpsConfig["acme"];
  readonly issued: SealedRecord<Issued>;
  /** By token. */
  readonly challenges: SealedRecord<Readonly<Record<string, string>>>;
  /** The chat's own first, and of the nodes only those that are `running`. */
  names(running: boolean): string[];
  check(name: string): Promise<Obstacle | undefined>;
}

export function needsOrder(
  pair: Issued["pairs"][string] | undefined,
  acme: HttpsConfig["acme"],
  nowMs: number,
): boolean {
  if (pair?.directory !== acme.directory) return true;
  const leadMs = acme.renew_before && 1_000 * acme.renew_before;
  return isDue(new X509Certificate(pair.cert), nowMs, leadMs);
}

export class Orders implements Steps {
  readonly #parts: OrdersParts;
  readonly #turn: Turn;
  /** When each name was last checked, and each exposed key's revocation was last tried. */
  readonly #triedAtMs = new Map<string, number>();

  constructor(parts: OrdersParts, turn: Turn) {
    this.#parts = parts;
    this.#turn = turn;
  }

  async step(): Promise<void> {
    const { issued, names, acme } = this.#parts;
    await this.#ensureAccountKey();
    await this.#noteJoins();
    await this.#revokeOneKey();
    const timing = this.#timing;
    const due = names(true).filter((name) =>
      needsOrder(issued.value.pairs[name], acme, timing.nowMs),
    );
    this.#turn.waiting = due.length;
    const checkedAtMs = (name: string) => this.#triedAtMs.get(name) ?? 0;
    // Whichever has waited longest, so that a name which keeps failing holds up no other.
    const name = due
      .toSorted((x, y) => checkedAtMs(x) - checkedAtMs(y))
      .find((one) => isCheckDue(this.#attemptOf(one), checkedAtMs(one), timing));
    if (name === undefined) return;
    this.#triedAtMs.set(name, timing.nowMs);
    const obstacle = await this.#parts.check(name);
    const next = afterCheck(this.#attemptOf(name), obstacle, this.#timing);
    await (next === "order" ? this.#order(name, obstacle) : this.#store(name, next));
  }

  get #timing(): Timing {
    const nowMs = Math.floor(this.#turn.host.clock.wallMs());
    return { nowMs, retryMs: 1_000 * this.#parts.acme.retry };
  }

  #attemptOf(name: string): Attempt {
    return this.#parts.issued.value.attempts[name] ?? NO_ATTEMPT;
  }

  async #ensureAccountKey(): Promise<void> {
    const { issued, acme } = this.#parts;
    const { directory } = acme;
    if (issued.value.directory === directory && issued.value.accountKey !== "") return;
    const accountKey = await (await import("./acme.ts")).newKey();
    await issued.change((before) => {
      const all = Object.entries(before.attempts);
      const kept = all.filter(([, one]) => one.isRequested || before.directory === directory);
      return { ...before, directory, accountKey, attempts: Object.fromEntries(kept) };
    });
  }

  async #noteJoins(): Promise<void> {
    const { issued, names } = this.#parts;
    const running = names(true);
    const wasSeen = (name: string) => issued.value.seen?.includes(name);
    if (running.every(wasSeen)) return;
    const seen = names(false).filter((name) => running.includes(name) || wasSeen(name));
    await issued.change((before) => {
      const attempts = Object.entries(before.attempts).map(([name, one]) => [name, afterJoin(one)]);
      return { ...before, seen, attempts: Object.fromEntries(attempts) };
    });
  }

  async #revokeOneKey(): Promise<void> {
    const { issued } = this.#parts;
    const { nowMs, retryMs } = this.#timing;
    const inUse = Object.values(issued.value.pairs).map(({ key }) => key);
    const exposed = issued.value.exposed?.find(
      ({ key }) => !inUse.includes(key) && nowMs - (this.#triedAtMs.get(key) ?? 0) >= retryMs,
    );
    if (exposed === undefined) return;
    this.#triedAtMs.set(exposed.key, nowMs);
    const { revoke, isRefusal } = await import("./acme.ts");
    const what = exposed.cert
      ? `the old certificate for ${new X509Certificate(exposed.cert).subjectAltName}`
      : "the old ACME account";
    try {
      await revoke(exposed);
      this.#turn.host.logger.info({ event: "https" }, `revoked ${what}`);
    } catch (cause) {
      this.#turn.warn(`can't revoke ${what}: ${reasonOf(cause)}`);
      if (!isRefusal(cause)) return;
    }
    await issued.change((before) => ({
      ...before,
      exposed: before.exposed?.filter(({ key }) => key !== exposed.key) ?? [],
    }));
  }

  async #order(name: string, obstacle: Obstacle | undefined): Promise<void> {
    const { issued, challenges, acme } = this.#parts;
    const { accountKey } = issued.value;
    // A rotation has dropped it during this step.
    if (accountKey === "") return;
    const { order, AuthorityError } = await import("./acme.ts");
    try {
      const pair = await order({ ...acme, accountKey, name }, async (token, answer) => {
        await challenges.change(() => ({ [token]: answer }));
        await this.#turn.sleep(SPREAD_MS);
      });
      // To a wrong clock, the new certificate is due too.
      const { nowMs, retryMs } = this.#timing;
      await this.#store(name, { ...NO_ATTEMPT, nextAtMs: nowMs + retryMs }, pair);
      this.#turn.count("issued");
      this.#turn.host.logger.info({ event: "https" }, `got a certificate for ${name}`);
    } catch (cause) {
      if (!(cause instanceof AuthorityError)) throw cause;
      this.#turn.count("failed");
      const refusal = { problem: `${name}: ${cause.message}`, retryAfterMs: cause.retryAfterMs };
      await this.#store(name, afterFailure(this.#attemptOf(name), refusal, obstacle, this.#timing));
    }
  }

  /** It also forgets the names of removed servers. */
  async #store(name: string, attempt: Attempt, pair?: Pair): Promise<void> {
    const { issued, acme } = this.#parts;
    const isNews = attempt.problem !== this.#attemptOf(name).problem;
    if (isNews && attempt.problem !== "") this.#turn.warn(attempt.problem);
    const names = this.#parts.names(false);
    const kept = <T>(all: Record<string, T>) =>
      Object.fromEntries(Object.entries(all).filter(([one]) => names.includes(one)));
    const fresh = pair && { [name]: { ...pair, directory: acme.directory } };
    await issued.change((before) => ({
      ...before,
      pairs: kept({ ...before.pairs, ...fresh }),
      attempts: kept({ ...before.attempts, [name]: attempt }),
    }));
  }
}
