// The client's one subscription, and which nodes can resume it.
import { ParleyError, type ServerFrame } from "@parley/protocol";
import { TIMING } from "../timing.ts";
import { Alarm } from "../waiting.ts";
import { Part } from "./part.ts";
import { type SubscribeOptions, Subscription } from "./subscription.ts";

export class Subscribing extends Part {
  current: Subscription | undefined;
  /** Nodes that have not reached the cursor, and have no quorum to catch up from. */
  readonly #behind = new Set<string>();
  readonly #pause = new Alarm(this.clock);

  open(options: SubscribeOptions): Subscription {
    if (this.current !== undefined) {
      throw new ParleyError("INVALID_ARGUMENT", "already subscribed");
    }
    const { connection, clusterId, seenRevision, phase } = this.session;
    const afterRevision = options.afterRevision ?? (seenRevision || undefined);
    const greet = () => connection.greetAgain();
    const subscription = new Subscription({ ...options, afterRevision }, clusterId, greet, () => {
      this.current = undefined;
      if (this.session.phase !== "closed") greet();
    });
    this.current = subscription;
    if (options.signal?.aborted) subscription.close();
    else if (phase === "online" && connection.link?.welcome !== undefined) {
      subscription.startAt(connection.link.welcome.revision, clusterId);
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
    if (this.session.signIn.token === "" || this.#pause.isSet) return undefined;
    return this.current?.wanted && this.current.received !== undefined ? this.current : undefined;
  }

  takeEvents(subscription: Subscription, { events, cursor }: ServerFrame): void {
    if (events.length === 0 && cursor === 0) return;
    this.session.observe(events.at(-1)?.revision ?? 0);
    if (!subscription.wanted) return;
    subscription.take(events, cursor);
    // The buffer is full: tell the node to stop until the application has caught up.
    if (!subscription.wanted) this.session.connection.greetAgain();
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
    if (!this.session.book.allAmong(this.#behind)) return;
    this.#behind.clear();
    this.#pause.setIfIdle(TIMING.resubscribeMs, () => this.#resume());
  }

  #resume(): void {
    this.#pause.cancel();
    this.session.connection.greetAgain();
  }
}
