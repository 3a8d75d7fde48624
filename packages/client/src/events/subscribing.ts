// The client's one subscription, and which nodes can resume it.
import { ParleyError, type ServerFrame } from "@parley/protocol";
import type { AddressBook } from "../connection/address-book.ts";
import type { ClusterTracker } from "../connection/cluster-tracker.ts";
import type { Connection } from "../connection/connection.ts";
import type { Phase } from "../connection/connection-machine.ts";
import type { SignIn } from "../connection/sign-in.ts";
import type { Clock } from "../ports.ts";
import { TIMING } from "../timing.ts";
import { Alarm } from "../waiting.ts";
import { type SubscribeOptions, Subscription } from "./subscription.ts";

interface Needs {
  readonly clock: Clock;
  readonly phase: Phase;
  /** A hello starts and stops the events. */
  readonly connection: Pick<Connection, "link" | "greetAgain">;
  readonly signIn: Pick<SignIn, "token">;
  readonly cluster: Pick<ClusterTracker, "id" | "seenRevision" | "observe">;
  readonly book: Pick<AddressBook, "allAmong">;
}

export class Subscribing {
  current: Subscription | undefined;
  readonly #needs: Needs;
  /** Nodes that have not reached the cursor, and have no quorum to catch up from. */
  readonly #behind = new Set<string>();
  readonly #pause: Alarm;

  constructor(needs: Needs) {
    this.#needs = needs;
    this.#pause = new Alarm(needs.clock);
  }

  open(options: SubscribeOptions): Subscription {
    if (this.current !== undefined) {
      throw new ParleyError("INVALID_ARGUMENT", "already subscribed");
    }
    const { connection, cluster, phase } = this.#needs;
    const afterRevision = options.afterRevision ?? (cluster.seenRevision || undefined);
    const greet = () => connection.greetAgain();
    const subscription = new Subscription({ ...options, afterRevision }, cluster.id, greet, () => {
      this.current = undefined;
      if (this.#needs.phase !== "closed") greet();
    });
    this.current = subscription;
    if (options.signal?.aborted) subscription.close();
    else if (phase === "online" && connection.link?.welcome !== undefined) {
      subscription.startAt(connection.link.welcome.revision, cluster.id);
      greet();
    }
    return subscription;
  }

  close(): void {
    this.#pause.cancel();
    this.current?.close();
  }

  /** The subscription, if a node should be serving it now. */
  get wanted(): Subscription | undefined {
    if (this.#needs.signIn.token === "" || this.#pause.isSet) return undefined;
    return this.current?.wanted && this.current.received !== undefined ? this.current : undefined;
  }

  takeEvents(subscription: Subscription, { events, cursor }: ServerFrame): void {
    if (events.length === 0 && cursor === 0) return;
    this.#needs.cluster.observe(events.at(-1)?.revision ?? 0);
    if (!subscription.wanted) return;
    subscription.take(events, cursor);
    // The buffer is full: tell the node to stop until the application has caught up.
    if (!subscription.wanted) this.#needs.connection.greetAgain();
  }

  behind(address: string): void {
    if (this.wanted !== undefined) this.#ruleOut(address);
  }

  unfit(address: string): void {
    if (this.#behind.size > 0) this.#ruleOut(address);
  }

  quorumBack(): void {
    if (this.#pause.isSet) this.#resume();
    else this.#behind.clear();
  }

  /** If no node can resume, the session runs without events, so old data stays readable (P6). */
  #ruleOut(address: string): void {
    this.#behind.add(address);
    if (!this.#needs.book.allAmong(this.#behind)) return;
    this.#behind.clear();
    this.#pause.setIfIdle(TIMING.resubscribeMs, () => this.#resume());
  }

  #resume(): void {
    this.#pause.cancel();
    this.#needs.connection.greetAgain();
  }
}
