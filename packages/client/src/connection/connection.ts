// Drives the connection machine: turns frames and timeouts into its events, and runs its effects.
import type { ClusterView, ParleyError, ServerFrame, Welcome } from "@parley/protocol";
import type { LinkEnd, Trouble } from "../ports.ts";
import { Part } from "../session/part.ts";
import { NODE_FAULTS } from "../session/retry.ts";
import { TIMING } from "../timing.ts";
import { Alarm } from "../waiting.ts";
import {
  type ConnectionEffect,
  type ConnectionEvent,
  type ConnectionState,
  transition,
} from "./connection-machine.ts";
import { Link } from "./link.ts";

const ONLINE: ReadonlySet<ConnectionState> = new Set(["online", "probing", "hedging", "racing"]);

export class Connection extends Part {
  state: ConnectionState = "idle";
  /** The primary link. */
  link: Link | undefined;
  /** Why the last link ended, as in `ClientState`. */
  problem = "";
  trouble: Trouble | undefined;
  #candidate = "";
  /** The primary's address. It outlives the link, to be penalised and avoided. */
  #address: string | undefined;
  readonly #stateAlarm = new Alarm(this.clock);
  readonly #livenessAlarm = new Alarm(this.clock);
  readonly #helloAlarm = new Alarm(this.clock);
  #retryAfterMs = 0;
  #nonce = 0;
  readonly #events: ConnectionEvent[] = [];
  #dispatching = false;

  readonly #effects: Readonly<Record<ConnectionEffect, () => void>> = {
    choose: () => this.#choose(),
    dial: () => this.#use(new Link(this.session, this.#candidate, true)),
    "arm-dial": () => this.#arm(this.dialMs(this.#address)),
    "arm-greet": () => this.#arm(this.dialMs(this.#address)),
    "arm-probe": () => this.#arm(TIMING.probeMs),
    disarm: () => this.#stateAlarm.cancel(),
    ping: () => this.link?.post({ ping: { nonce: ++this.#nonce } }),
    close: () => {
      this.link?.close();
      this.link = undefined;
    },
    penalise: () => {
      if (this.#address === undefined) return;
      this.backOff(this.#address);
      this.session.onUnfit(this.#address);
    },
    "dial-hedge": () => this.session.hedging.dial(this.#address ?? ""),
    "close-hedge": () => this.session.hedging.release()?.close(),
    "offer-hedge": () => this.session.hedging.offer(),
    promote: () => this.#use(this.session.hedging.release()),
    "notify-online": () => this.#nowOnline(),
    "notify-offline": () => {
      this.#stopWatching();
      this.session.onOffline();
    },
    "notify-closed": () => {
      this.#stopWatching();
      this.session.hedging.dropGoal();
    },
  };

  /** Events raised by an effect wait until the transition's other effects have run. */
  dispatch(event: ConnectionEvent): void {
    this.#events.push(event);
    if (this.#dispatching) return;
    this.#dispatching = true;
    const before = this.state;
    try {
      for (let next = this.#events.shift(); next !== undefined; next = this.#events.shift()) {
        const { to, effects } = transition(this.state, next);
        this.state = to;
        for (const effect of effects) this.#effects[effect]();
      }
    } finally {
      this.#dispatching = false;
    }
    if (this.state !== before) this.session.changed();
  }

  /** Sends another hello, because the token or the subscription changed. */
  greetAgain(): void {
    if (this.link?.welcome === undefined) return;
    this.link.greet(true);
    this.#helloAlarm.setIfIdle(2 * TIMING.dialMs, () => {
      if (this.link?.settled === false) this.broken("the node didn't answer the hello");
    });
  }

  /** Gives up on the primary link. */
  broken(problem: string, event: ConnectionEvent = "lost"): void {
    this.problem = problem;
    this.trouble = { kind: "timeout", address: this.#address ?? "" };
    this.dispatch(event);
  }

  /** Several replies in one frame may blame the node. Only the first moves the session. */
  leaveIfAtFault(link: Link, { reason }: ParleyError): void {
    if (link === this.link && NODE_FAULTS.has(reason)) this.broken(reason);
  }

  /** The node will be dialled later than others, and no sooner than it asked for. */
  backOff(address: string): void {
    this.session.book.failed(address, this.clock.monotonicMs(), this.#retryAfterMs);
    this.#retryAfterMs = 0;
  }

  dialMs(address = ""): number {
    const growth = Math.min(TIMING.dialGrowthMax, 1 + this.session.book.failures(address) / 2);
    return TIMING.dialMs * growth;
  }

  onFrame(link: Link, frame: ServerFrame): void {
    const isProbing = this.#stateAlarm.isSet && ONLINE.has(this.state);
    if (isProbing && link === this.link) this.dispatch("heard");
    if (frame.welcome !== undefined) this.#onWelcome(link, frame.welcome);
    if (link.isOpen && link.welcome) this.session.onFrame(link, frame, link === this.link);
    if (!link.isOpen) return;
    this.#onCluster(link, frame.cluster);
    if (frame.goAway === undefined) return;
    const { reason, retryAfterMs } = frame.goAway;
    this.#retryAfterMs = retryAfterMs;
    if (link === this.link && reason === "BEHIND") this.session.subscribing.behind(link.address);
    this.onEnd(link, reason === "UNAUTHENTICATED" ? "unauthenticated" : "closed", reason);
  }

  onEnd(link: Link, end: LinkEnd, detail: string): void {
    if (!link.isOpen) return;
    this.#fail(link, end, `${link.address}: ${end}${detail === "" ? "" : `, ${detail}`}`);
  }

  #fail(link: Link, kind: Trouble["kind"], problem: string): void {
    const { signIn, hedging } = this.session;
    this.problem = problem;
    this.trouble = { kind, address: link.address };
    if (kind === "unauthenticated") signIn.refused(link.token);
    if (link === hedging.link) hedging.failed(link);
    else this.dispatch(kind === "unauthenticated" || kind === "behind" ? "auth-rejected" : "lost");
  }

  #choose(): void {
    const { book, options } = this.session;
    const wishes = { avoid: this.#address, preferLeader: options.preferLeader ?? false };
    const candidate = book.choose(this.clock.monotonicMs(), wishes);
    if (candidate === undefined) return;
    this.#candidate = candidate.address;
    if (candidate.waitMs === 0) this.dispatch("due");
    else this.#stateAlarm.set(candidate.waitMs, () => this.dispatch("due"));
  }

  #use(link: Link | undefined): void {
    this.link?.close();
    this.link = link;
    this.#address = link?.address;
  }

  #arm(delayMs: number): void {
    this.#stateAlarm.set(delayMs, () => this.broken("the node is not responding", "timeout"));
  }

  #onWelcome(link: Link, welcome: Welcome): void {
    const { book, hedging, signIn } = this.session;
    const isFirstWelcome = link.welcome === undefined;
    link.hellosUnanswered = Math.max(0, link.hellosUnanswered - 1);
    if (link === this.link && link.hellosUnanswered === 0) this.#helloAlarm.cancel();
    // The sign-in has changed. The hedge gets no requests until it knows whose they are.
    if (link === hedging.link && link.token !== signIn.token) {
      link.greet(false);
      return;
    }
    link.welcome = welcome;
    book.answered(link.address);
    if (welcome.cluster !== undefined) book.learn(welcome.cluster);
    if (signIn.isLagging(link, link.token)) {
      this.#fail(link, "behind", "the node hasn't seen this sign-in yet");
      return;
    }
    book.succeeded(link.address, welcome, this.clock.monotonicMs());
    if (link === hedging.link) hedging.judge(link, welcome);
    else if (isFirstWelcome) this.dispatch("welcome");
    else {
      this.session.onWelcome(link, welcome);
      this.#onCluster(link, welcome.cluster);
      if (link === this.link) this.session.onOnline(link);
    }
  }

  #onCluster(link: Link, view: ClusterView | undefined): void {
    if (view === undefined) return;
    if (link.welcome !== undefined) link.welcome = { ...link.welcome, cluster: view };
    this.session.book.quorum(link.address, view.hasQuorum);
    const grew = this.session.book.learn(view);
    if (link === this.link) this.session.cluster.update(view);
    if (grew) this.dispatch("addresses-changed");
  }

  #nowOnline(): void {
    const { link, session } = this;
    if (link?.welcome === undefined) return;
    // The parts will set their goals again if this node does not suit them.
    session.hedging.dropGoal();
    session.onWelcome(link, link.welcome);
    this.#onCluster(link, link.welcome.cluster);
    const subscribes = session.subscribing.wanted !== undefined;
    if (subscribes !== link.subscribed || session.signIn.token !== link.token) this.greetAgain();
    session.onOnline(link);
    this.#watch();
  }

  /** Pings a quiet link, and reports a silent one. */
  #watch(): void {
    if (this.link === undefined || !ONLINE.has(this.state)) return;
    const quietMs = this.clock.monotonicMs() - this.link.heardAtMs;
    let nextMs: number = TIMING.pingAfterMs;
    if (quietMs >= TIMING.silenceMs) this.dispatch("silence");
    else if (quietMs >= TIMING.pingAfterMs) {
      this.#effects.ping();
      nextMs = TIMING.silenceMs - quietMs;
    } else nextMs -= quietMs;
    this.#livenessAlarm.set(nextMs, () => this.#watch());
  }

  #stopWatching(): void {
    this.#livenessAlarm.cancel();
    this.#helloAlarm.cancel();
  }
}
