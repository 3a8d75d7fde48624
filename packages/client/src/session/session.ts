// The client's shared state and its parts. The connection reports here, and this tells the parts.
import { type ClusterView, ParleyError, type ServerFrame, type Welcome } from "@parley/protocol";
import type { ClientOptions, Phase } from "../client.ts";
import { AddressBook, parseSeeds } from "../connection/address-book.ts";
import { ClusterTracker } from "../connection/cluster-tracker.ts";
import { Connection } from "../connection/connection.ts";
import { Hedging } from "../connection/hedging.ts";
import type { Link } from "../connection/link.ts";
import { Outbox } from "../outbox/outbox.ts";
import { platformClock, platformRandom } from "../platform.ts";
import type { Clock, Random, Transport } from "../ports.ts";
import { TIMING } from "../timing.ts";
import { Alarm, coalesced } from "../waiting.ts";
import { Calls } from "./calls.ts";
import { Exchange } from "./exchange.ts";
import { SignIn } from "./sign-in.ts";
import { Signals } from "./signals.ts";
import { Subscribing } from "./subscribing.ts";
import { Uuid7Source } from "./uuid7.ts";

/** A device's clock that is further off than this is not used for request ids. */
const CLOCK_TRUSTED_MS = 60 * 60 * 1_000;

export class Session {
  readonly options: ClientOptions;
  readonly clock: Clock;
  readonly random: Random;
  readonly transport: Transport;
  readonly requestIds: Uuid7Source;
  readonly book: AddressBook;
  readonly connection: Connection;
  readonly hedging: Hedging;
  readonly cluster: ClusterTracker;
  readonly signIn: SignIn;
  readonly exchange: Exchange;
  readonly calls: Calls;
  readonly subscribing: Subscribing;
  readonly signals: Signals;
  readonly outbox: Outbox;
  /** Call it whenever `ClientState` may have changed. */
  readonly changed: () => void;
  readonly #unreachedAlarm: Alarm;
  phase: Phase = "idle";
  clusterId: string;
  seenRevision: number;
  nodeId = 0;
  address = "";
  clockOffsetMs = 0;

  constructor(options: ClientOptions, onChange: () => void) {
    const transport = options.transport ?? options.carrier;
    if (transport === undefined) throw new TypeError("ParleyClient needs the `transport` option");
    const seeds = parseSeeds(options.servers);
    if (seeds.length === 0) throw new ParleyError("INVALID_ARGUMENT", "no server address given");
    this.options = options;
    this.clock = options.clock ?? platformClock;
    this.random = options.random ?? platformRandom;
    this.transport = transport;
    this.clusterId = options.clusterId ?? "";
    this.seenRevision = options.seenRevision ?? 0;
    this.changed = coalesced(onChange);
    this.#unreachedAlarm = new Alarm(this.clock);
    this.requestIds = new Uuid7Source({ wallMs: () => this.#requestTimeMs() }, this.random);
    this.book = new AddressBook(seeds, this.random, (node) => transport.addressOf(node));
    this.connection = new Connection(this);
    this.hedging = new Hedging(this);
    this.cluster = new ClusterTracker(this);
    this.signIn = new SignIn(this);
    this.exchange = new Exchange(this);
    this.calls = new Calls(this);
    this.subscribing = new Subscribing(this);
    this.signals = new Signals(this);
    this.outbox = new Outbox(this);
  }

  async start(): Promise<void> {
    if (this.phase !== "idle") return;
    this.phase = "connecting";
    this.cluster.offline();
    await this.outbox.open();
    if (this.phase === "connecting") this.connection.dispatch("start");
  }

  async close(): Promise<void> {
    if (this.phase === "closed") return;
    this.phase = "closed";
    this.connection.dispatch("stop");
    this.cluster.close();
    this.#unreachedAlarm.cancel();
    this.exchange.close();
    this.calls.close();
    this.subscribing.close();
    await this.outbox.close();
    this.changed();
  }

  observe(revision: number): void {
    if (revision > this.seenRevision) this.seenRevision = revision;
  }

  /** The primary link answered a hello, or a welcomed hedge became the primary. */
  onWelcome(link: Link, welcome: Welcome): void {
    this.nodeId = welcome.nodeId;
    this.address = link.address;
    this.#learnTime(welcome.serverTimeMs, welcome.cluster);
    if (welcome.cluster !== undefined) this.useCluster(welcome.cluster.clusterId);
    this.signIn.onWelcome(link, welcome);
    this.subscribing.current?.startAt(welcome.revision, this.clusterId);
  }

  /** Called after every welcome on the primary link. */
  onOnline(link: Link): void {
    this.phase = "online";
    if (link.settled) {
      this.outbox.setReady(link.welcome?.account !== undefined);
      this.exchange.online(link);
      this.calls.online(link);
      this.signals.online();
    }
    this.changed();
  }

  onOffline(): void {
    if (this.phase === "online") this.phase = "connecting";
    this.cluster.offline();
    this.outbox.setReady(false);
    this.exchange.offline();
    this.changed();
  }

  onFrame(link: Link, frame: ServerFrame, isPrimary: boolean): void {
    // Until the last hello is answered, events belong to the previous subscription.
    const subscription = isPrimary && link.settled ? this.subscribing.current : undefined;
    if (frame.resync !== undefined) subscription?.resync(frame.resync, this.clusterId);
    if (frame.replies.length > 0) this.exchange.replies(link, frame.replies, isPrimary);
    if (subscription !== undefined) {
      this.signals.takeNews(frame);
      this.subscribing.takeEvents(subscription, frame);
    }
    if (isPrimary) this.signals.takeState(frame);
    if (frame.pong !== undefined) this.#learnTime(frame.pong.serverTimeMs, this.cluster.view);
  }

  /** A node is unreachable, or no better than the one in use. */
  onUnfit(address: string): void {
    this.calls.unfit(address);
    this.#unreachedAlarm.set(TIMING.unreachedShownMs, this.changed);
    this.subscribing.unfit(address);
  }

  useCluster(clusterId: string): void {
    if (clusterId === "" || clusterId === this.clusterId) return;
    // Revisions of another cluster mean nothing in this one.
    if (this.clusterId !== "") {
      this.seenRevision = 0;
      this.signals.positions = [];
    }
    this.clusterId = clusterId;
    this.outbox.clusterChanged();
  }

  /** An isolated node can't tell that its clock is wrong, so it is ignored. */
  #learnTime(serverTimeMs: number, cluster: ClusterView | undefined): void {
    if (cluster?.hasQuorum !== false) this.clockOffsetMs = serverTimeMs - this.clock.wallMs();
  }

  /** Nodes refuse request ids that are a day off (P2). A small offset may be the node's fault. */
  #requestTimeMs(): number {
    const isTrusted = Math.abs(this.clockOffsetMs) < CLOCK_TRUSTED_MS;
    return this.clock.wallMs() + (isTrusted ? 0 : this.clockOffsetMs);
  }
}
