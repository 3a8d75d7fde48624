// Drives the connection machine: owns the links, the timers and the address book, and turns frames
// and time into the machine's events. What travels on the session is the business of its user.
import {
  ClientFrame,
  type ClusterView,
  type Hello,
  LIMITS,
  messageOf,
  ServerFrame,
  type Welcome,
} from "@parley/protocol";
import { AddressBook } from "./address-book.ts";
import {
  type ConnectionEffect,
  type ConnectionEvent,
  type ConnectionState,
  transition,
} from "./connection-machine.ts";
import { type Goal, Hedging } from "./hedging.ts";
import type { Clock, LinkEnd, Random, Timer, Transport, TransportLink, Trouble } from "./ports.ts";
import { TIMING } from "./timing.ts";

/** One session with one node, from dialling to its end. */
export interface Link {
  readonly address: string;
  /** 0 until welcomed. */
  readonly nodeId: number;
  /** The newest one; undefined until welcomed. */
  readonly welcome: Welcome | undefined;
  /** Every hello has been answered: requests may go out and events count. */
  readonly settled: boolean;
}

/** The layers above. Calls on a link come only while it is the session's first or second one. */
export interface ConnectionUser {
  /** The hello of a session; with the subscription, if one is wanted, only for the first node. */
  hello(subscribe: boolean): Hello;
  wantsSubscription(): boolean;
  /** Whether the node knows the token; one that is behind may not know it yet. */
  acceptsSession(welcome: Welcome, tokenSent: string): boolean;
  /** The token that a hello would carry now. */
  token(): string;
  /** The first node answered a hello with this token, or a welcomed node became the first. */
  onWelcome(link: Link, welcome: Welcome, tokenSent: string): void;
  /** The session serves; again whenever the node was greeted anew. */
  onOnline(link: Link): void;
  onOffline(): void;
  /** A second node is ready to take what is unanswered. */
  onHedge(link: Link): void;
  /** Everything but the welcome; from the second node only replies matter. */
  onFrame(link: Link, frame: ServerFrame, first: boolean): void;
  onCluster(view: ClusterView): void;
  /** A node could not be reached, or does not meet the goal. */
  onUnfit(address: string): void;
  /** A node refuses the token, having made sure that it knows all there are. */
  onTokenRefused(tokenSent: string): void;
  /** The first node sends the client away, for this reason. */
  onGoAway(address: string, reason: string): void;
  onStateChange(): void;
}

export interface ConnectionOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly transport: Transport;
  readonly seeds: readonly string[];
  readonly preferLeader: boolean;
  readonly user: ConnectionUser;
}

class OpenLink implements Link {
  readonly address: string;
  transportLink: TransportLink | undefined;
  nodeId = 0;
  welcome: Welcome | undefined;
  hellosUnanswered = 0;
  token = "";
  subscribed = false;
  heardAtMs: number;

  constructor(address: string, nowMs: number) {
    this.address = address;
    this.heardAtMs = nowMs;
  }

  get settled(): boolean {
    return this.welcome !== undefined && this.hellosUnanswered === 0;
  }
}

export class Connection {
  readonly book: AddressBook;
  readonly #hedging: Hedging;
  readonly #clock: Clock;
  readonly #transport: Transport;
  readonly #preferLeader: boolean;
  readonly #user: ConnectionUser;
  #state: ConnectionState = "idle";
  #first: OpenLink | undefined;
  #hedge: OpenLink | undefined;
  #candidate = "";
  #lastAddress: string | undefined;
  /** The machine's one timer. */
  #timer: Timer | undefined;
  #hedgeTimer: Timer | undefined;
  #livenessTimer: Timer | undefined;
  #helloTimer: Timer | undefined;
  #retryAfterMs = 0;
  #nonce = 0;
  readonly #events: ConnectionEvent[] = [];
  #dispatching = false;
  #lastProblem = "";
  #trouble: Trouble | undefined;

  constructor(options: ConnectionOptions) {
    this.#clock = options.clock;
    this.#transport = options.transport;
    this.#preferLeader = options.preferLeader;
    this.#user = options.user;
    this.book = new AddressBook({
      seeds: options.seeds,
      random: options.random,
      addressOf: (node) => this.#transport.addressOf(node),
    });
    this.#hedging = new Hedging({
      clock: options.clock,
      random: options.random,
      book: this.book,
      onUnfit: (address) => this.#user.onUnfit(address),
      onDue: () => this.#dispatch("unanswered"),
    });
  }

  get state(): ConnectionState {
    return this.#state;
  }

  /** The session's node; undefined while there is none. */
  get link(): Link | undefined {
    return this.#first;
  }

  /** Why the last link ended, as a sentence; "" = none has. */
  get lastProblem(): string {
    return this.#lastProblem;
  }

  /** The same, for those who have words of their own; undefined = none has. */
  get trouble(): Trouble | undefined {
    return this.#trouble;
  }

  get online(): boolean {
    return ONLINE.has(this.#state);
  }

  start(): void {
    this.#dispatch("start");
  }

  stop(): void {
    this.#dispatch("stop");
  }

  /** Sends encoded bytes of a ClientFrame; nothing happens when the link is gone. */
  send(link: Link, frame: Uint8Array): void {
    if (this.#isCurrent(link)) link.transportLink?.send(frame);
  }

  /** Greets the first node anew: the token or the subscription changed. */
  greetAgain(): void {
    if (this.#first?.welcome !== undefined) this.#greet(this.#first, true);
  }

  /** A request is unanswered for too long. */
  overdue(): void {
    if (this.#hedging.mayHedge()) this.#dispatch("unanswered");
  }

  /** Nothing is overdue any more. A second node that was dialled for another reason stays. */
  settled(): void {
    if (this.#hedging.goal !== undefined) return;
    if (this.#hedge !== undefined) this.#hedging.inVain(this.#hedge.address);
    this.#dispatch("settled");
  }

  /** The second node answered first. */
  hedgeWon(): void {
    const first = this.#first;
    const nowMs = this.#clock.monotonicMs();
    // A node that says nothing at all is not only slow.
    if (first !== undefined && nowMs - first.heardAtMs >= TIMING.unansweredMs) {
      this.book.failed(first.address, nowMs);
    }
    this.#hedging.won();
    this.#dispatch("hedge-won");
  }

  /** The first node proved to be broken. */
  broken(problem: string): void {
    this.#lastProblem = problem;
    this.#trouble = { kind: "timeout", address: this.#first?.address ?? "" };
    this.#dispatch("lost");
  }

  /** Looks for a node that meets the goal, one after another, while the session goes on here. */
  seek(goal: Goal): void {
    if (!this.#hedging.aim(goal)) return;
    // A second node that is there already must meet it, or make room for one that does.
    const hedge = this.#hedge;
    if (hedge?.welcome !== undefined) this.#judge(hedge, hedge.welcome);
    else this.#dispatch("unanswered");
  }

  /** The goal is met or no longer matters. */
  unseek(kind: Goal["kind"]): void {
    if (this.#hedging.goal?.kind !== kind) return;
    this.#hedging.dropGoal();
    if (this.#state === "hedging") this.#dispatch("settled");
  }

  // Events raised while effects run wait until they are done.
  #dispatch(event: ConnectionEvent): void {
    this.#events.push(event);
    if (this.#dispatching) return;
    this.#dispatching = true;
    const before = this.#state;
    try {
      for (let next = this.#events.shift(); next !== undefined; next = this.#events.shift()) {
        const { to, effects } = transition(this.#state, next);
        this.#state = to;
        for (const effect of effects) this.#run(effect);
      }
    } finally {
      this.#dispatching = false;
    }
    if (this.#state !== before) this.#user.onStateChange();
  }

  #run(effect: ConnectionEffect): void {
    switch (effect) {
      case "choose":
        this.#choose();
        return;
      case "dial":
        this.#first = this.#dial(this.#candidate, true);
        return;
      case "arm-dial":
      case "arm-greet":
        this.#arm(this.#dialMs(this.#first?.address ?? ""));
        return;
      case "arm-probe":
        this.#arm(TIMING.probeMs);
        return;
      case "disarm":
        this.#timer?.cancel();
        this.#timer = undefined;
        return;
      case "ping":
        if (this.#first !== undefined) this.#ping(this.#first);
        return;
      case "close":
        this.#closeFirst();
        return;
      case "penalise":
        this.#penalise();
        return;
      case "dial-hedge":
        this.#dialHedge();
        return;
      case "close-hedge":
        this.#closeHedge();
        return;
      case "offer-hedge":
        if (this.#hedge !== undefined) this.#user.onHedge(this.#hedge);
        return;
      case "promote":
        this.#promote();
        return;
      case "notify-online":
        this.#nowOnline();
        return;
      case "notify-offline":
        this.#stopSessionTimers();
        this.#user.onOffline();
        return;
      case "notify-closed":
        this.#stopSessionTimers();
        this.#hedging.dropGoal();
        return;
    }
  }

  // ---- Dialling ------------------------------------------------------------------------------

  #choose(): void {
    const nowMs = this.#clock.monotonicMs();
    const candidate = this.book.choose(nowMs, {
      avoid: this.#lastAddress,
      preferLeader: this.#preferLeader,
    });
    // Without any address there is nothing to wait for but a change of addresses.
    if (candidate === undefined) return;
    this.#candidate = candidate.address;
    if (candidate.waitMs === 0) this.#dispatch("due");
    else {
      this.#timer = this.#clock.after(candidate.waitMs, () => {
        this.#timer = undefined;
        this.#dispatch("due");
      });
    }
  }

  #dial(address: string, subscribe: boolean): OpenLink {
    const link = new OpenLink(address, this.#clock.monotonicMs());
    this.#lastAddress = address;
    link.transportLink = this.#transport.dial(address, {
      onOpen: () => {
        if (link === this.#first) this.#dispatch("opened");
      },
      onFrame: (bytes) => this.#onBytes(link, bytes),
      onEnd: (end, detail) => this.#onEnd(link, end, detail),
    });
    this.#greet(link, subscribe);
    return link;
  }

  #greet(link: OpenLink, subscribe: boolean): void {
    const hello = this.#user.hello(subscribe);
    link.token = hello.token;
    link.subscribed = hello.subscribe;
    link.hellosUnanswered += 1;
    link.transportLink?.send(ClientFrame.encode(messageOf(ClientFrame, { hello })).finish());
    if (link.welcome === undefined || this.#helloTimer !== undefined) return;
    this.#helloTimer = this.#clock.after(2 * TIMING.dialMs, () => {
      this.#helloTimer = undefined;
      if (this.#first?.settled === false) this.broken("the node does not answer a hello");
    });
  }

  #dialMs(address: string): number {
    const growth = Math.min(TIMING.dialGrowthMax, 1 + this.book.failures(address) / 2);
    return TIMING.dialMs * growth;
  }

  #arm(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#clock.after(delayMs, () => {
      this.#timer = undefined;
      this.#lastProblem = "the node does not answer";
      const address = this.#first?.address ?? this.#lastAddress ?? "";
      this.#trouble = { kind: "timeout", address };
      this.#dispatch("timeout");
    });
  }

  #penalise(): void {
    const address = this.#first?.address ?? this.#lastAddress;
    if (address === undefined) return;
    this.#failed(address);
    this.#lastAddress = address;
    this.#user.onUnfit(address);
  }

  /** It is dialled later than others, and no sooner than it asked for. */
  #failed(address: string): void {
    this.book.failed(address, this.#clock.monotonicMs(), this.#retryAfterMs);
    this.#retryAfterMs = 0;
  }

  #closeFirst(): void {
    this.#first?.transportLink?.close();
    // Its address is still wanted by `penalise`, which comes after.
    if (this.#first !== undefined) this.#lastAddress = this.#first.address;
    this.#first = undefined;
  }

  // ---- The second node -----------------------------------------------------------------------

  #dialHedge(): void {
    const first = this.#first?.address ?? "";
    const address = this.#hedging.next(first);
    if (address === undefined) {
      this.#dispatch("hedge-lost");
      return;
    }
    const hedge = this.#dial(address, false);
    this.#lastAddress = first;
    this.#hedge = hedge;
    this.#hedgeTimer = this.#clock.after(2 * this.#dialMs(address), () => {
      this.#hedgeTimer = undefined;
      this.#hedgeFailed(hedge);
    });
  }

  #hedgeFailed(hedge: OpenLink): void {
    this.#failed(hedge.address);
    this.#hedgeUnfit(hedge);
  }

  #hedgeUnfit(hedge: OpenLink): void {
    this.#hedging.unfit(hedge.address);
    this.#dispatch("hedge-lost");
    // The next one, until all were tried.
    this.#dispatch("unanswered");
  }

  #closeHedge(): void {
    this.#hedgeTimer?.cancel();
    this.#hedgeTimer = undefined;
    this.#hedge?.transportLink?.close();
    this.#hedge = undefined;
  }

  #promote(): void {
    this.#hedgeTimer?.cancel();
    this.#hedgeTimer = undefined;
    this.#first?.transportLink?.close();
    this.#first = this.#hedge;
    this.#hedge = undefined;
    this.#lastAddress = this.#first?.address;
  }

  // ---- Frames ----------------------------------------------------------------------------------

  #isCurrent(link: Link): link is OpenLink {
    return link === this.#first || link === this.#hedge;
  }

  #onBytes(link: OpenLink, bytes: Uint8Array): void {
    if (!this.#isCurrent(link)) return;
    let frame: ServerFrame;
    try {
      if (bytes.length > LIMITS.serverFrameBytesMax) throw new Error("over the size limit");
      frame = ServerFrame.decode(bytes);
    } catch (cause) {
      const detail = cause instanceof Error ? cause.message : String(cause);
      this.#onEnd(link, "malformed", `what came is not of Parley's protocol (${detail})`);
      return;
    }
    link.heardAtMs = this.#clock.monotonicMs();
    // While a welcome is awaited the timer is that of the dial; otherwise it is that of a probe.
    if (link === this.#first && this.#timer !== undefined && this.online) this.#dispatch("heard");
    if (frame.welcome !== undefined) this.#onWelcome(link, frame.welcome);
    if (!this.#isCurrent(link)) return;
    if (link.welcome !== undefined) this.#user.onFrame(link, frame, link === this.#first);
    if (!this.#isCurrent(link)) return;
    if (frame.cluster !== undefined) this.#onCluster(link, frame.cluster);
    if (frame.goAway !== undefined) {
      const { reason, retryAfterMs } = frame.goAway;
      this.#retryAfterMs = retryAfterMs;
      if (link === this.#first) this.#user.onGoAway(link.address, reason);
      this.#onEnd(link, reason === "UNAUTHENTICATED" ? "unauthenticated" : "closed", reason);
    }
  }

  #onWelcome(link: OpenLink, welcome: Welcome): void {
    link.hellosUnanswered = Math.max(0, link.hellosUnanswered - 1);
    if (link === this.#first && link.hellosUnanswered === 0) {
      this.#helloTimer?.cancel();
      this.#helloTimer = undefined;
    }
    // Somebody signed in or out since the second node was greeted: it gets no requests before it knows whose they are.
    if (link === this.#hedge && link.token !== this.#user.token()) {
      this.#greet(link, false);
      return;
    }
    const greeted = link.welcome !== undefined;
    link.nodeId = welcome.nodeId;
    link.welcome = welcome;
    this.book.answered(link.address);
    if (welcome.cluster !== undefined) this.book.learn(welcome.cluster);
    if (!this.#user.acceptsSession(welcome, link.token)) {
      this.#lastProblem = "the node does not know the sign-in yet";
      this.#trouble = { kind: "behind", address: link.address };
      if (link === this.#hedge) {
        this.#hedgeFailed(link);
        return;
      }
      this.#dispatch("auth-rejected");
      return;
    }
    this.book.succeeded(link.address, welcome, this.#clock.monotonicMs());
    if (link === this.#hedge) {
      this.#hedgeTimer?.cancel();
      this.#hedgeTimer = undefined;
      this.#judge(link, welcome);
      return;
    }
    if (greeted) {
      this.#user.onWelcome(link, welcome, link.token);
      if (welcome.cluster !== undefined) this.#onCluster(link, welcome.cluster);
      if (link === this.#first) this.#user.onOnline(link);
    } else this.#dispatch("welcome");
  }

  /** The second node serves: it shares the work, takes the first one's place, or is no better. */
  #judge(hedge: OpenLink, welcome: Welcome): void {
    const { goal } = this.#hedging;
    if (goal === undefined) {
      this.#dispatch("hedge-welcome");
      return;
    }
    if (!goal.accepts(welcome)) {
      this.book.quorum(hedge.address, welcome.cluster?.hasQuorum ?? false);
      this.#hedgeUnfit(hedge);
      return;
    }
    this.#hedging.dropGoal();
    this.#dispatch("hedge-welcome");
    this.#dispatch("hedge-won");
  }

  #onCluster(link: OpenLink, view: ClusterView): void {
    if (link.welcome !== undefined) link.welcome = { ...link.welcome, cluster: view };
    this.book.quorum(link.address, view.hasQuorum);
    const grew = this.book.learn(view);
    if (link === this.#first) this.#user.onCluster(view);
    if (grew) this.#dispatch("addresses-changed");
  }

  #onEnd(link: OpenLink, end: LinkEnd, detail: string): void {
    if (!this.#isCurrent(link)) return;
    this.#lastProblem = `${link.address}: ${end}${detail === "" ? "" : `, ${detail}`}`;
    this.#trouble = { kind: end, address: link.address };
    if (end === "unauthenticated" && link.token !== "") this.#user.onTokenRefused(link.token);
    if (link === this.#hedge) {
      this.#hedgeFailed(link);
      return;
    }
    this.#dispatch(end === "unauthenticated" ? "auth-rejected" : "lost");
  }

  // ---- The session -----------------------------------------------------------------------------

  #nowOnline(): void {
    const link = this.#first;
    if (link?.welcome === undefined) return;
    // The layers above say again what they want of a node, now that it is another one.
    this.#hedging.dropGoal();
    this.#user.onWelcome(link, link.welcome, link.token);
    if (link.welcome.cluster !== undefined) this.#onCluster(link, link.welcome.cluster);
    // What changed while the node was being greeted, it is told now.
    const { subscribed, token } = link;
    if (this.#user.wantsSubscription() !== subscribed || this.#user.token() !== token) {
      this.#greet(link, true);
    }
    this.#user.onOnline(link);
    this.#watch();
  }

  #stopSessionTimers(): void {
    this.#livenessTimer?.cancel();
    this.#livenessTimer = undefined;
    this.#helloTimer?.cancel();
    this.#helloTimer = undefined;
  }

  /** Pings a quiet link, and tells when it has been silent for too long. */
  #watch(): void {
    this.#livenessTimer?.cancel();
    const link = this.#first;
    if (link === undefined || !this.online) return;
    const quietMs = this.#clock.monotonicMs() - link.heardAtMs;
    let nextMs: number;
    if (quietMs >= TIMING.silenceMs) {
      this.#dispatch("silence");
      nextMs = TIMING.pingAfterMs;
    } else if (quietMs >= TIMING.pingAfterMs) {
      this.#ping(link);
      nextMs = TIMING.silenceMs - quietMs;
    } else nextMs = TIMING.pingAfterMs - quietMs;
    this.#livenessTimer = this.#clock.after(nextMs, () => this.#watch());
  }

  /** Something outside suggests that the link may be dead (the network changed, a page woke up). */
  probe(): void {
    this.#dispatch("silence");
  }

  #ping(link: OpenLink): void {
    this.#nonce += 1;
    const frame = messageOf(ClientFrame, { ping: { nonce: this.#nonce } });
    link.transportLink?.send(ClientFrame.encode(frame).finish());
  }
}

const ONLINE: ReadonlySet<ConnectionState> = new Set(["online", "probing", "hedging", "racing"]);
