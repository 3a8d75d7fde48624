// Messages from when they are written until they are committed: kept first, then sent (send-window.ts) by
// this client or another one that shares the store, and what becomes of each (P1, P2; "One send, end to end"
// in docs/ARCHITECTURE.md).
import { ParleyError } from "@parley/protocol";
import {
  awaitsDeletion,
  Cancellations,
  type CancellationsOptions,
  laterOf,
} from "./cancellations.ts";
import {
  asFailure,
  failureOf,
  newsOf,
  type OutboxNews,
  type OutboxPeers,
  StallWatch,
} from "./outbox-peers.ts";
import type { OutboxItem, OutboxStore } from "./ports.ts";
import { type Entry, newEntry } from "./room-queue.ts";
import { type SendPorts, SendWindow } from "./send-window.ts";
import {
  type CancelOutcome,
  type OutboxBounds,
  type OutboxChange,
  type QueuedSend,
  refusalOf,
  type SendOptions,
  type SendResult,
} from "./sends.ts";

export interface OutboxOptions extends SendPorts {
  readonly store: OutboxStore;
  readonly bounds: OutboxBounds;
  readonly newId: () => string;
  readonly newRequestId: () => string;
  readonly deleteMessage: CancellationsOptions["deleteMessage"];
  /** Who writes; 0 and "" = not known yet. */
  readonly account: () => { readonly clusterId: string; readonly accountId: number };
  readonly observe: (revision: number) => void;
  readonly onChange: (change: OutboxChange) => void;
  /** `refusalOf` has news of a message. */
  readonly onPutOff: () => void;
  /** Others that share the store; left out: this client alone sends. */
  readonly peers?: OutboxPeers | undefined;
  /** The node in use could commit a send. */
  readonly hasQuorum: () => boolean;
}

export class Outbox {
  readonly #options: OutboxOptions;
  readonly #entries = new Map<string, Entry>();
  #open = false;
  readonly #opening = Promise.withResolvers<void>();
  /** Somebody is signed in on a session. */
  #ready = false;
  /** Of the clients that share the store, this one sends. */
  #leads = false;
  /** Rises whenever that changes, so that a change which took its time does not undo a later one. */
  #turn = 0;
  readonly #stall: StallWatch;
  readonly #window: SendWindow;
  readonly #cancellations: Cancellations;
  /** Of the texts of all entries. */
  #bytes = 0;
  /** Entries that have failed. */
  #failed = 0;

  constructor(options: OutboxOptions) {
    this.#options = options;
    // Nobody may be waiting for it.
    this.#opening.promise.catch(() => {});
    this.#stall = new StallWatch({
      clock: options.clock,
      couldServe: () => this.#awaitsSender() && options.hasQuorum(),
      onStall: () => options.peers?.claim(),
    });
    this.#window = new SendWindow(options, {
      maySend: () => this.#maySend(),
      isMine: (item) => this.#isMine(item),
      onCommitted: (entry, result) => this.#committed(entry, result),
      onFailed: (entry, error) => this.#fail(entry, error),
      onPutOff: options.onPutOff,
    });
    this.#cancellations = new Cancellations({
      clock: options.clock,
      random: options.random,
      newRequestId: options.newRequestId,
      deleteMessage: options.deleteMessage,
      save: async (item) => {
        // Not kept, it is made anew by whoever repeats it: to delete twice is to delete once.
        await this.#keep(item);
      },
      due: () => this.#dueDeletions(),
      onDone: (entry) => {
        this.#drop(entry);
        this.#changed({ kind: "removed", item: entry.item });
      },
      onRefused: (entry, error) => this.#keepFailed(entry, error),
    });
  }

  /** Messages that wait for their commit, or to be deleted after it; failed ones don't. */
  get pending(): number {
    return this.#entries.size - this.#failed;
  }

  /** Every message that is not committed, failed ones too, in the order in which it was written. */
  items(): readonly OutboxItem[] {
    return [...this.#entries.values()].map((entry) => entry.item);
  }

  refusalOf(clientMessageId: string): ParleyError | undefined {
    return this.#entries.get(clientMessageId)?.refusal;
  }

  /** Loads what an earlier process left; it is sent before anything new. */
  async open(): Promise<void> {
    let items: readonly OutboxItem[];
    try {
      items = await this.#options.store.open();
    } catch (cause) {
      this.#opening.reject(cause);
      throw cause;
    }
    this.#load(items);
    this.#open = true;
    this.#opening.resolve();
    const { peers } = this.#options;
    this.#leads = peers === undefined;
    peers?.join({
      onLead: () => void this.#lead(),
      onFollow: () => this.#follow(),
      onNews: (news) => this.#onNews(news),
    });
    this.#watchSender();
    this.#cancellations.wake();
    this.#window.wakeAll();
  }

  /** Takes over what the store holds; what is not in it yet comes after that. */
  #load(items: readonly OutboxItem[]): void {
    const known = new Map(this.#entries);
    this.#entries.clear();
    this.#window.clear();
    this.#bytes = 0;
    this.#failed = 0;
    for (const item of items) {
      const mine = known.get(item.clientMessageId);
      known.delete(item.clientMessageId);
      const entry = mine ?? newEntry(item);
      entry.lasts = this.#lasts(item);
      // Whether an earlier sender had sent it is not known.
      entry.transmitted = true;
      if (mine?.state !== "storing") {
        entry.state = "ready";
        entry.item = laterOf(entry.item, item);
      }
      this.#insert(entry);
    }
    for (const entry of known.values()) this.#insert(entry);
  }

  #lasts(item: OutboxItem): boolean {
    return this.#options.store.lasts?.(item.clientMessageId) ?? true;
  }

  /** As the last one of its room, unless it has failed or is there already. */
  #insert(entry: Entry): void {
    this.#entries.set(entry.item.clientMessageId, entry);
    this.#bytes += entry.bytes;
    if (awaitsDeletion(entry.item)) entry.state = "deleting";
    else if (entry.item.failure === undefined) this.#window.append(entry);
    else {
      entry.state = "failed";
      this.#failed += 1;
    }
  }

  /** Signed in on a session (again), or not any more. */
  setReady(ready: boolean): void {
    this.#ready = ready;
    if (!ready) return;
    this.#watchSender();
    this.#window.recall((item) => !this.#isMine(item));
    this.#cancellations.wake();
    this.#window.wakeAll();
  }

  /** Nobody is signed in any more: what is in flight must not be repeated as somebody else. */
  signedOut(): void {
    this.#ready = false;
    this.#cancellations.stop();
    this.#window.recall(() => true);
  }

  #maySend(): boolean {
    return this.#leads && this.#ready && this.#open;
  }

  /** A message waits for the account that wrote it; one from before sign-in is the first one's. */
  #isMine(item: OutboxItem): boolean {
    return item.accountId === 0 || item.accountId === this.#options.account().accountId;
  }

  /**
   * Takes a message in, or refuses it at once: both promises then reject with INVALID_ARGUMENT, TOO_LARGE, LIMIT_REACHED (the outbox is full),
   * ID_REUSED or CANCELLED.
   */
  enqueue(roomId: number, body: string, options: SendOptions = {}): QueuedSend {
    const clientMessageId = options.clientMessageId ?? this.#options.newId();
    const { clusterId, accountId } = this.#options.account();
    const item: OutboxItem = {
      clientMessageId,
      clusterId,
      accountId,
      roomId,
      body,
      replyToSeq: options.replyToSeq ?? 0,
      threadRootSeq: options.threadRootSeq ?? 0,
      files: options.files,
      queuedAtMs: this.#options.clock.wallMs(),
    };
    const entry = newEntry(item);
    const refusal = this.#refusal(entry, options.signal);
    if (refusal !== undefined) {
      const rejected = Promise.reject<never>(refusal);
      rejected.catch(() => {});
      return { clientMessageId, stored: rejected, committed: rejected };
    }
    const committed = new Promise<SendResult>((resolve, reject) => {
      const { signal } = options;
      const onAbort = () => this.#abort(entry);
      signal?.addEventListener("abort", onAbort, { once: true });
      entry.settle = (result) => {
        entry.settle = undefined;
        signal?.removeEventListener("abort", onAbort);
        if ("error" in result) reject(result.error);
        else resolve(result.value);
      };
    });
    // Whoever waits only for `stored` learns of a failure through `onOutbox`.
    committed.catch(() => {});
    this.#insert(entry);
    const stored = this.#store(entry);
    stored.catch(() => {});
    return { clientMessageId, stored, committed };
  }

  /** Takes a message back: certain before transmission; after it the message is deleted once it is committed. */
  cancel(clientMessageId: string): CancelOutcome {
    const entry = this.#entries.get(clientMessageId);
    if (entry === undefined) return "unknown";
    if (entry.state === "failed") return "failed";
    if (!this.#decides(entry)) {
      entry.isCancelled = true;
      this.#options.peers?.announce({ kind: "cancel", clientMessageId, onlyUnsent: false });
      return "asked";
    }
    if (this.#cancelUnsent(entry)) return "cancelled";
    this.#withdraw(entry);
    return "withdrawn";
  }

  /** This client sends it, or no other one knows of it while it is being written. */
  #decides(entry: Entry): boolean {
    return this.#leads || (entry.state === "storing" && !entry.transmitted);
  }

  /** Returns whether that was in time. */
  #cancelUnsent(entry: Entry): boolean {
    if (entry.transmitted) return false;
    this.#removed(entry);
    return true;
  }

  #removed(entry: Entry): void {
    this.#drop(entry);
    entry.settle?.({ error: cancelled() });
    this.#changed({ kind: "removed", item: entry.item });
  }

  #withdraw(entry: Entry): void {
    if (entry.item.withdrawal !== undefined) return;
    entry.item = { ...entry.item, withdrawal: { seq: 0, requestId: "" } };
    void this.#keep(entry.item);
    this.#changed({ kind: "withdrawn", item: entry.item });
  }

  /** Forgets a failed message, or one that could not be deleted. Returns whether there was one. */
  dismiss(clientMessageId: string): boolean {
    const entry = this.#entries.get(clientMessageId);
    if (entry?.state !== "failed") return false;
    this.#drop(entry);
    this.#changed({ kind: "removed", item: entry.item });
    return true;
  }

  /** Sends a failed message again, at the end of its room's queue; or tries again to delete one that was taken back. */
  async retry(clientMessageId: string): Promise<boolean> {
    const entry = this.#entries.get(clientMessageId);
    if (entry?.state !== "failed") return false;
    const { failure: _, ...item } = entry.item;
    if (item.withdrawal !== undefined) {
      const { seq } = item.withdrawal;
      this.#deleteLater(entry, { ...item, withdrawal: { seq, requestId: "" } });
      this.#changed({ kind: "withdrawn", item: entry.item });
      await this.#options.store.put(entry.item);
      this.#cancellations.wake();
      return true;
    }
    this.#revive(entry, { ...item, ...this.#options.account() }, "storing");
    await this.#store(entry);
    return true;
  }

  /** The data now comes from another cluster: messages for the old one can never be sent there. */
  clusterChanged(clusterId: string): void {
    const error = new ParleyError("WRONG_CLUSTER", "the message was written for another cluster");
    for (const entry of [...this.#entries.values()]) {
      if (entry.state === "failed") continue;
      if (entry.item.clusterId === "" || entry.item.clusterId === clusterId) continue;
      this.#fail(entry, error);
    }
  }

  async close(): Promise<void> {
    const error = new ParleyError("CANCELLED", "the client was closed; the message stays queued");
    this.#ready = false;
    this.#leads = false;
    this.#turn += 1;
    this.#stall.stop();
    this.#cancellations.stop();
    this.#options.peers?.leave();
    this.#window.stop();
    for (const entry of this.#entries.values()) entry.settle?.({ error });
    await this.#options.store.close();
  }

  // ---- Sharing ---------------------------------------------------------------------------------

  /** This client sends from now on: first of all what the one before it has left. */
  async #lead(): Promise<void> {
    const turn = ++this.#turn;
    this.#stall.stop();
    const known = [...this.#entries.values()]
      .filter(({ state, lasts }) => state !== "storing" && lasts)
      .map((entry) => ({ entry, before: entry.state }));
    // A store that can't be read takes nothing away from what is known here.
    const stored = await this.#options.store.open().catch(() => undefined);
    if (turn !== this.#turn) return;
    if (stored !== undefined) {
      const items = new Set(stored.map(({ clientMessageId }) => clientMessageId));
      for (const { entry } of known) {
        if (!items.has(entry.item.clientMessageId)) this.#vanished(entry);
      }
      this.#load(stored);
      for (const { entry, before } of known) {
        if (this.#has(entry) && entry.state !== before) this.#dealtWith(entry);
      }
    }
    this.#leads = true;
    // The one before it may not have heard of it.
    for (const { isCancelled, item } of [...this.#entries.values()]) {
      if (isCancelled) this.cancel(item.clientMessageId);
    }
    this.#cancellations.wake();
    this.#window.wakeAll();
  }

  /** Another client sends now; what is in flight here will be repeated by it. */
  #follow(): void {
    this.#turn += 1;
    this.#leads = false;
    this.#cancellations.stop();
    this.#window.recall(() => true);
    this.#watchSender();
  }

  /** The sender before this one took it out of the store, and its news of that did not arrive. */
  #vanished(entry: Entry): void {
    // News of it may have come while the store was read.
    if (!this.#has(entry)) return;
    this.#forget(entry);
    const message = "another tab has sent or removed the message and did not say which";
    entry.settle?.({ error: new ParleyError("OUTCOME_UNKNOWN", message) });
    this.#options.onChange({ kind: "removed", item: entry.item });
  }

  /** The store says what has become of it, if anything: the sender before this one may not have got round to telling. */
  #dealtWith(entry: Entry): void {
    const { item, state } = entry;
    if (state === "failed") {
      const error = failureOf(item);
      entry.settle?.({ error });
      this.#options.onChange({ kind: "failed", item, error });
    } else if (state === "deleting") {
      entry.settle?.({ error: cancelled() });
      this.#options.onChange({ kind: "withdrawn", item });
    }
  }

  /** Something waits for another client to send it, and this one is connected as well. */
  #awaitsSender(): boolean {
    return this.#open && !this.#leads && this.#ready && this.pending > 0;
  }

  #watchSender(): void {
    if (this.#awaitsSender()) this.#stall.watch();
  }

  #onNews(news: OutboxNews): void {
    if (news.kind === "cancel") {
      if (this.#leads) this.#cancelFor(news.clientMessageId, news.onlyUnsent);
      return;
    }
    const { item } = news;
    const entry = this.#entries.get(item.clientMessageId);
    switch (news.kind) {
      case "queued":
        if (entry?.state === "failed") this.#revive(entry, item, "ready");
        else if (entry === undefined) {
          const added = newEntry(item);
          added.state = "ready";
          added.lasts = news.lasts;
          this.#insert(added);
        } else return;
        this.#options.onChange({ kind: "queued", item });
        this.#window.wake(item.roomId);
        this.#watchSender();
        return;
      case "committed":
        this.#options.observe(news.result.message.revision);
        if (entry !== undefined && awaitsDeletion(item)) this.#deleteLater(entry, item);
        else if (entry !== undefined) this.#forget(entry);
        entry?.settle?.({ value: news.result });
        this.#options.onChange(news);
        break;
      case "withdrawn":
        if (entry === undefined) return;
        if (awaitsDeletion(item)) this.#deleteLater(entry, item);
        else entry.item = item;
        this.#options.onChange(news);
        this.#cancellations.wake();
        break;
      case "failed": {
        if (entry === undefined || entry.state === "failed") return;
        const error = failureOf(item);
        this.#markFailed(entry, item);
        entry.settle?.({ error });
        this.#options.onChange({ kind: "failed", item, error });
        break;
      }
      case "removed":
        if (entry === undefined) return;
        this.#forget(entry);
        entry.settle?.({ error: cancelled() });
        this.#options.onChange(news);
        break;
    }
    if (!this.#leads) {
      this.#stall.stop();
      this.#watchSender();
    }
  }

  /** As another client asks. */
  #cancelFor(clientMessageId: string, onlyUnsent: boolean): void {
    const entry = this.#entries.get(clientMessageId);
    if (entry === undefined || entry.state === "failed") return;
    if (!this.#cancelUnsent(entry) && !onlyUnsent) this.#withdraw(entry);
  }

  #changed(change: OutboxChange): void {
    const lasts = this.#entries.get(change.item.clientMessageId)?.lasts ?? true;
    this.#options.peers?.announce(newsOf(change, lasts));
    this.#options.onChange(change);
  }

  // ---- Queueing --------------------------------------------------------------------------------

  #refusal(entry: Entry, signal: AbortSignal | undefined): ParleyError | undefined {
    if (signal?.aborted === true) return cancelled();
    if (this.#entries.has(entry.item.clientMessageId)) {
      return new ParleyError("ID_REUSED", "a message with this id is in the outbox already");
    }
    const load = { items: this.#entries.size, bytes: this.#bytes };
    return refusalOf(entry.item, load, this.#options.bounds);
  }

  async #store(entry: Entry): Promise<void> {
    try {
      if (!this.#open) await this.#opening.promise;
      // Cancelled before it could be written.
      if (!this.#has(entry)) return;
      const writing = this.#options.store.put(entry.item);
      // A store that is done at once costs no turn.
      if (writing !== undefined) await writing;
    } catch (cause) {
      const { reason, message } = ParleyError.from(cause);
      const error = new ParleyError(reason, `the outbox can't be written: ${message}`);
      if (this.#has(entry)) {
        this.#drop(entry);
        entry.settle?.({ error });
      }
      throw error;
    }
    // It may have been cancelled meanwhile.
    if (entry.state !== "storing" || !this.#has(entry)) return;
    entry.state = "ready";
    entry.lasts = this.#lasts(entry.item);
    this.#changed({ kind: "queued", item: entry.item });
    if (entry.isCancelled) this.cancel(entry.item.clientMessageId);
    this.#window.wake(entry.item.roomId);
    this.#watchSender();
  }

  /** Keeps a change of what is stored already; resolves also when that fails. */
  #keep(item: OutboxItem): Promise<void> | undefined {
    return this.#options.store.put(item)?.catch(() => {});
  }

  /** It is still here, and not another one under its id. */
  #has(entry: Entry): boolean {
    return this.#entries.get(entry.item.clientMessageId) === entry;
  }

  #drop(entry: Entry): void {
    this.#forget(entry);
    this.#options.store.remove(entry.item.clientMessageId);
  }

  #forget(entry: Entry): void {
    if (entry.state === "failed") this.#failed -= 1;
    this.#window.remove(entry);
    this.#entries.delete(entry.item.clientMessageId);
    this.#bytes -= entry.bytes;
  }

  #markFailed(entry: Entry, item: OutboxItem): void {
    this.#window.remove(entry);
    entry.state = "failed";
    entry.item = item;
    this.#failed += 1;
  }

  /** It is there already, and will be deleted. */
  #deleteLater(entry: Entry, item: OutboxItem): void {
    if (entry.state === "failed") this.#failed -= 1;
    this.#window.remove(entry);
    entry.item = item;
    entry.attempts = 0;
    entry.state = "deleting";
  }

  #dueDeletions(): readonly Entry[] {
    if (!this.#maySend()) return [];
    const { clusterId } = this.#options.account();
    return [...this.#entries.values()].filter(
      ({ state, item }) =>
        state === "deleting" && this.#isMine(item) && ["", clusterId].includes(item.clusterId),
    );
  }

  /** A failed message goes to the end of its room's queue again. */
  #revive(entry: Entry, item: OutboxItem, state: "storing" | "ready"): void {
    this.#failed -= 1;
    entry.item = item;
    entry.attempts = 0;
    entry.notBeforeMs = 0;
    entry.state = state;
    this.#window.append(entry);
  }

  #abort(entry: Entry): void {
    const { clientMessageId } = entry.item;
    if (!this.#decides(entry))
      this.#options.peers?.announce({ kind: "cancel", clientMessageId, onlyUnsent: true });
    else if (this.#cancelUnsent(entry)) return;
    const message = "the waiting was given up; the message may still be delivered";
    const error = new ParleyError("CANCELLED", message);
    // What stood in its way, for whoever gave up on it.
    error.cause = entry.refusal;
    entry.settle?.({ error });
  }

  // ---- Outcomes --------------------------------------------------------------------------------

  #committed(entry: Entry, result: SendResult): void {
    this.#options.observe(result.message.revision);
    if (entry.item.withdrawal === undefined) this.#drop(entry);
    else {
      const withdrawal = { seq: result.message.seq, requestId: "" };
      this.#deleteLater(entry, { ...entry.item, withdrawal });
      // Not yet kept after a crash, it is sent again, answered with the same number, and deleted then.
      void this.#keep(entry.item);
    }
    entry.settle?.({ value: result });
    this.#changed({ kind: "committed", item: entry.item, result });
    if (entry.state === "deleting") this.#cancellations.wake();
  }

  /** It can never succeed: it is kept for its author to see, and blocks nothing else. */
  #fail(entry: Entry, error: ParleyError): void {
    // Its author took it back.
    if (entry.item.withdrawal !== undefined) this.#removed(entry);
    else this.#keepFailed(entry, error);
  }

  #keepFailed(entry: Entry, error: ParleyError): void {
    this.#markFailed(entry, { ...entry.item, failure: asFailure(error) });
    // Not yet marked on disk after a crash, it is sent again and fails again.
    void this.#keep(entry.item);
    entry.settle?.({ error });
    this.#changed({ kind: "failed", item: entry.item, error });
  }
}

function cancelled(): ParleyError {
  return new ParleyError("CANCELLED", "the message was cancelled");
}
