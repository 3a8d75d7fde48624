// One backup per period for the whole cluster. Nodes gossip who is ready, who is at work and when
// the last backup was made. The leader has no part in it, as it may be a witness or an old version.
// Nodes that can't hear each other may both make one, which does no harm.
import { createHash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { BackupSource, Logger } from "@parley/chat/server";
import { DIFFERS_MS } from "@parley/cluster";
import { type BackupHead, BackupReport, messageOf } from "@parley/protocol";
import { encodeHead } from "../cli/backup-file.ts";
import type { BackupConfig } from "../config/schema.ts";
import { reasonOf } from "../platform/errors.ts";
import { Bucket, isBucket } from "./bucket.ts";
import { backupsIn, type Destination, nameOf, prefixOf } from "./destination.ts";
import { encrypterFor } from "./encryption.ts";
import { Folder } from "./folder.ts";

const TICK_MS = 500;
/** A node must be next for this many ticks, so that it hears of a peer who has just begun. */
const SETTLE_TICKS = 4;
/** The pause after a failure doubles, up to the interval or the maximum. */
const PAUSE_MS_MIN = 2_000;
const PAUSE_MS_MAX = 15 * 60_000;
/** A bucket's requests time out by themselves, well before this many timeouts. */
const HUNG_TIMEOUTS = 5;

export class BackupSchedule {
  readonly intervalMs: number;
  readonly #config: BackupConfig;
  readonly #source: BackupSource;
  readonly #logger: Logger;
  readonly #isWitness: boolean;
  readonly #startedMs = performance.now();
  readonly #timer = setInterval(() => this.#tick(), TICK_MS).unref();
  readonly #stopped = new AbortController();
  #report = messageOf(BackupReport, {});
  /** One at a time, even if it hangs: a dead mount must not take up all of Node's I/O threads. */
  #job: Promise<void> | undefined;
  #progressMs = 0;
  #pausedUntilMs = 0;
  #hasLooked = false;
  #ticksAsNext = 0;

  /** Starts at once. A witness only passes on what it hears. */
  constructor(config: BackupConfig, source: BackupSource, logger: Logger, isWitness: boolean) {
    this.intervalMs = config.every * 1_000;
    this.#config = config;
    this.#source = source;
    this.#logger = logger;
    this.#isWitness = isWitness;
    this.#announce({ intervalMs: this.intervalMs });
    this.#tick();
  }

  /** Of the last backup. Before the first, the time since the start. */
  get ageMs(): number {
    const { lastAtMs } = this.#report;
    if (lastAtMs === 0) return performance.now() - this.#startedMs;
    return Math.max(0, this.#source.status().timeMs - lastAtMs);
  }

  /** Gives a running backup `graceMs` to remove its draft. */
  async stop(graceMs: number): Promise<void> {
    clearInterval(this.#timer);
    this.#stopped.abort();
    await Promise.race([this.#job, delay(graceMs, undefined, { ref: false })]);
  }

  #tick(): void {
    const { members, nodeId, hasQuorum } = this.#source.status();
    const reports = members.flatMap(({ id, healthy, storage }) =>
      healthy && storage?.backup ? { id, ...storage.backup } : [],
    );
    // A dead peer's last report counts too. Without a majority, the time can't be trusted.
    if (hasQuorum) this.#learn(members.map(({ storage }) => storage?.backup?.lastAtMs ?? 0));
    if (this.#job !== undefined) {
      this.#checkProgress();
      return;
    }
    const isAble = hasQuorum && !this.#isWitness && performance.now() >= this.#pausedUntilMs;
    this.#announce({ ready: isAble && this.#hasLooked });
    const [next] = reports
      .filter(({ ready }) => ready)
      .sort((a, b) => a.failures - b.failures || a.id - b.id);
    const isNext = isAble && next?.id === nodeId && !reports.some(({ running }) => running);
    this.#ticksAsNext = isNext ? this.#ticksAsNext + 1 : 0;
    if (!isAble) return;
    if (!this.#hasLooked) this.#run(() => this.#prepare());
    else if (!this.#isDue()) {
      // A standby may never try again, so its failure would be shown for ever.
      const isStandby = next !== undefined && next.id < nodeId;
      this.#announce(isStandby ? { failures: 0, problem: "" } : { failures: 0 });
    } else if (this.#ticksAsNext >= SETTLE_TICKS || members.length === 1) {
      this.#run(() => this.#backUp());
    }
  }

  #announce(change: Partial<BackupReport>): void {
    this.#report = { ...this.#report, ...change };
    this.#source.announce(this.#report);
  }

  /** A date in the future is ignored, or a wrong clock would stop backups until then. */
  #learn(timesMs: readonly number[]): void {
    const limitMs = this.#source.status().timeMs + DIFFERS_MS;
    const past = [this.#report.lastAtMs, ...timesMs].filter((ms) => ms < limitMs);
    this.#announce({ lastAtMs: Math.max(0, ...past) });
  }

  #isDue(): boolean {
    const { timeMs } = this.#source.status();
    return this.#report.lastAtMs < timeMs - (timeMs % this.intervalMs);
  }

  #run(job: () => Promise<void>): void {
    this.#progressMs = performance.now();
    this.#job = job()
      .catch((cause) => this.#fail(reasonOf(cause)))
      .finally(() => {
        this.#job = undefined;
        this.#announce({ running: false });
      });
  }

  #checkProgress(): void {
    const { to, timeout } = this.#config;
    if (performance.now() - this.#progressMs < HUNG_TIMEOUTS * timeout * 1_000) return;
    this.#progressMs = Number.POSITIVE_INFINITY;
    this.#fail(`Writing to ${to} is stuck. Check the disk or mount, or raise backup.timeout.`);
  }

  #fail(reason: string): void {
    const { failures } = this.#report;
    const pauseMs = Math.min(PAUSE_MS_MIN * 2 ** failures, this.intervalMs, PAUSE_MS_MAX);
    this.#pausedUntilMs = performance.now() + pauseMs;
    this.#ticksAsNext = 0;
    this.#announce({ ready: false, running: false, failures: failures + 1 });
    this.#complain(`backup failed, will retry: ${reason}`);
  }

  #complain(problem: string): void {
    if (this.#stopped.signal.aborted) return;
    this.#announce({ problem });
    this.#logger.error({ event: "backup" }, problem);
  }

  /** Every node checks its settings at the start, so that a standby's mistakes show early. */
  async #prepare(): Promise<void> {
    encrypterFor(this.#config.encrypt_to ?? []);
    await this.#look();
    this.#hasLooked = true;
    this.#announce({ problem: "", failures: 0 });
  }

  /** The destination remembers the last backup across restarts. */
  async #look(): Promise<Destination> {
    const { to } = this.#config;
    const place = isBucket(to) ? await Bucket.open(to, this.#config) : new Folder(to);
    const [newest] = await backupsIn(place, this.#source.status().clusterId);
    if (newest === undefined) return place;
    this.#learn([newest.madeAtMs]);
    if (newest.madeAtMs > this.#report.lastAtMs) {
      const message = `${place.locate(newest.name)} is dated in the future. Check the servers' clocks; backups continue.`;
      this.#logger.warn({ event: "backup" }, message);
    }
    return place;
  }

  async #backUp(): Promise<void> {
    this.#announce({ running: true });
    const place = await this.#look();
    // A peer may have made it, and died before it could say so.
    if (!this.#isDue()) return;
    const { clusterId } = this.#source.status();
    await place.removeDrafts(prefixOf(clusterId)).catch((cause) => {
      this.#logger.warn({ event: "backup" }, `unfinished backups may remain: ${reasonOf(cause)}`);
    });
    const name = await this.#source.snapshot((head, chat) => this.#save(place, head, chat));
    await this.#prune(place, clusterId, name).catch((cause) => {
      this.#complain(`the backup is safe, but old ones can't be deleted: ${reasonOf(cause)}`);
    });
  }

  async #save(place: Destination, head: BackupHead, chat: AsyncIterable<Uint8Array>) {
    const { encrypt_to: keys } = this.#config;
    const { revision, bytes, madeAtMs } = head;
    const name = nameOf(head, keys !== undefined);
    const plain = this.#content(head, chat);
    const content = keys ? await encrypterFor(keys).encrypt(ReadableStream.from(plain)) : plain;
    await place.write(name, content, bytes);
    this.#announce({ lastAtMs: madeAtMs, failures: 0, problem: "" });
    this.#logger.info({ event: "backup", revision, bytes }, `backed up to ${place.locate(name)}`);
    return name;
  }

  /** Pieces are small and come from another thread, so the loop turns between any two. */
  async *#content(head: BackupHead, chat: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    const hash = createHash("sha256");
    yield encodeHead(head);
    for await (const piece of chat) {
      this.#stopped.signal.throwIfAborted();
      this.#progressMs = performance.now();
      hash.update(piece);
      yield piece;
    }
    if (!hash.digest().equals(head.sha256)) {
      throw new Error("The snapshot does not match its checksum. Check this server's disk.");
    }
  }

  async #prune(place: Destination, clusterId: string, made: string): Promise<void> {
    const backups = await backupsIn(place, clusterId);
    const at = backups.findIndex(({ name }) => name === made);
    if (at < 0) return;
    // Only what ranks below the new backup goes, so two nodes never delete each other's.
    for (const { name } of backups.slice(Math.max(this.#config.keep, at + 1))) {
      await place.remove(name);
      this.#progressMs = performance.now();
    }
  }
}
