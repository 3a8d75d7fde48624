// A bot's app. Every few seconds it connects to some node, and may leave its old link open. It is
// slow or silent now and then, and its links die with their nodes. Unless its order is strict, it
// also ignores some events for good.
import { CACHED_BOTS } from "@parley/chat/identity";
import type { AppLink, AppReceiver } from "@parley/chat/service";
import { sleep } from "@parley/cluster";
import type { ChatJobHost } from "@parley/node/jobs";
import { BotTokenKind, messageOf, ParleyError, ViewContent, ViewStep } from "@parley/protocol";
import type { AppEvents } from "../checkers/apps/app-events.ts";
import type { Prng } from "../world/prng.ts";

const STAY_US_MEAN = 3_000_000;
const CONNECT_MS_MAX = 4_000;
const ANSWERS = { quick: 85, slow: 8, unheard: 4, lost: 3 };
/** It ignores the events whose revision this divides. */
const IGNORED_EVERY = 7;
const FORM = messageOf(ViewContent, { title: "A form", submit: "Send" });
const AWAY_CHANCE = 0.2;

export class App {
  /** Empty until its bot is set up. */
  token = "";
  /** From then on it answers at once. */
  isCalm = false;
  readonly #random: Prng;
  readonly #checker: AppEvents;
  readonly #links: { readonly host: ChatJobHost; readonly link: AppLink }[] = [];
  #moveAtUs = 0;
  #isStopped = false;

  constructor(random: Prng, checker: AppEvents) {
    this.#random = random;
    this.#checker = checker;
  }

  /** To be called often. */
  step(nowUs: number, serving: () => readonly ChatJobHost[]): void {
    if (this.token === "" || nowUs < this.#moveAtUs || serving().length === 0) return;
    this.#moveAtUs = nowUs + this.#random.exponential(STAY_US_MEAN);
    if (this.#random.chance(0.5)) this.#hangUp();
    const host = this.#random.pick(serving());
    // A node's timer runs in its process, so not while that is paused or dead.
    host.clock.after(0, () => void this.#connect(host).catch(ignoreRefusal));
  }

  stop(): void {
    this.#isStopped = true;
    this.#hangUp();
  }

  #hangUp(): void {
    for (const { host, link } of this.#links.splice(0)) host.clock.after(0, () => link.close());
  }

  async #connect(host: ChatJobHost): Promise<void> {
    const { bots, clock } = host;
    const deadlineMs = clock.monotonicMs() + CONNECT_MS_MAX;
    const caller = { identity: undefined, remote: "app", deadlineMs };
    const identity = await bots.identify(this.token, BotTokenKind.BOT_TOKEN_KIND_APP, caller);
    const since = await bots.announceApp({ ...caller, identity });
    if (this.#isStopped) return;
    const isStrict = !CACHED_BOTS.in(host.accessCache).get(identity.accountId)?.skipsIgnored;
    const receiver = this.#receiver(host, since, isStrict);
    this.#links.push({ host, link: bots.link(identity, since, receiver) });
  }

  #receiver({ clock, bots }: ChatJobHost, since: number, isStrict: boolean): AppReceiver {
    const random = this.#random;
    return {
      event: async (event) => {
        const isIgnored = !isStrict && event.revision % IGNORED_EVERY === 0;
        this.#checker.onOffered(event, isIgnored);
        if (isIgnored) throw new Error("it is ignored");
        const answer = this.isCalm ? "quick" : random.weighted(ANSWERS);
        if (answer !== "unheard") this.#checker.onHandled(event, since, isStrict);
        if (answer === "unheard" || answer === "lost") await new Promise(() => {});
        await sleep(clock, answer === "slow" ? random.between(500, 2_500) : random.between(1, 20));
      },
      // It asks twice for a modal, as after a lost answer.
      interaction: async ({ botId, command, trigger }) => {
        const deadlineMs = clock.monotonicMs() + CONNECT_MS_MAX;
        const caller = { identity: bots.answering(botId), remote: "app", deadlineMs };
        const request = { step: ViewStep.VIEW_STEP_OPEN, trigger, content: FORM };
        for (const _ of command === "" ? [] : [1, 2]) {
          await bots.call("showView", request, caller).catch(ignoreRefusal);
        }
        return {};
      },
      probe: async () => {
        if (!this.isCalm && random.chance(AWAY_CHANCE)) await new Promise(() => {});
      },
      end: () => {},
    };
  }
}

function ignoreRefusal(cause: unknown): void {
  if (!(cause instanceof ParleyError)) throw cause;
}
