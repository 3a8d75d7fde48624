// One backup per period for the whole cluster. Nodes gossip who is ready, who is at work and when
// the last backup was made. The leader has no part in it, as it may be a witness or an old version.
// Nodes that can't hear each other may both make one, which does no harm.
import { createHash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { Logger } from "@parley/chat/service";
import { DIFFERS_MS } from "@parley/cluster";
import type { BackupSource } from "@parley/node";
import { reasonOf } from "@parley/platform/errors";
import { type BackupHead, BackupReport, messageOf } from "@parley/protocol";
import { isBucket } from "../bucket/bucket.ts";
import type { ServerNode } from "../config/load.ts";
import type { BackupConfig } from "../config/schema.ts";
import { encodeHead } from "./backup-file.ts";
import {
  aheadOf,
  nameOf,
  originNameOf,
  prefixOf,
  type Series,
  type StoredBackup,
  seriesIn,
  surplusOf,
} from "./catalogue.ts";
import { type Destination, openDestination } from "./destination.ts";
import { encrypterFor } from "./encryption.ts";
import { Folder } from "./folder.ts";
import { checkFolder } from "./folder-checks.ts";
import { readOrigin } from "./origin.ts";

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
  /** Since the start. */
  failuresTotal = 0;
  readonly #config: BackupConfig;
  readonly #source: BackupSource;
  readonly #logger: Logger;
  readonly #self: ServerNode;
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
  /** What is amiss though backups work, as of the last look. Each is logged when it is new. */
  #warnings: readonly string[] = [];
  #hasSeenVersions = false;

  /** Starts at once. A witness only passes on what it hears. */
  constructor(config: BackupConfig, source: BackupSource, logger: Logger, self: ServerNode) {
    this.intervalMs = config.every * 1_000;
    this.#config = config;
    this.#source = source;
    this.#logger = logger;
    this.#self = self;
    this.#announce({ intervalMs: this.intervalMs });
    this.#tick();
  }

  /** Of the last backup. Before the first, the time since the start. */
  get ageMs(): number {
    const { lastAtMs } = this.#report;
    if (lastAtMs === 0) return performance.now() - this.#startedMs;
    return Math.max(0, this.#source.status().timeMs - lastAtMs);
  }

  /**
   * Undefined while a backup is due and this node has not tried it, as after a restart. An alert
   * must not take that for a success.
   */
  get isFailing(): boolean | undefined {
    if (this.#hasLooked && !this.#isDue()) return false;
    return this.#report.failures > 0 ? true : undefined;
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
    const isAble = hasQuorum && !this.#self.isWitness && performance.now() >= this.#pausedUntilMs;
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
    this.failuresTotal += 1;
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
    this.#announceSuccess();
  }

  #announceSuccess(): void {
    this.#announce({ failures: 0, problem: this.#warnings.join(" ") });
  }

  #warn(message: string): void {
    this.#logger.warn({ event: "backup" }, message);
  }

  /** The destination remembers the last backup across restarts. */
  async #look(): Promise<{ place: Destination; own: Series | undefined }> {
    const config = this.#config;
    const misplaced = isBucket(config.to) ? undefined : await checkFolder(config);
    const place = await openDestination(config.to, config, {
      signal: this.#stopped.signal,
      onRetry: (problem, pauseMs) => {
        this.#progressMs = performance.now() + pauseMs;
        this.#warn(`trying again: ${problem}`);
      },
    });
    // A folder that vanishes later was probably unmounted.
    if (place instanceof Folder && !this.#hasLooked) await place.create();
    const { clusterId, timeMs } = this.#source.status();
    const series = seriesIn(await place.list(prefixOf(clusterId)), timeMs);
    const own = series.find((one) => one.clusterId === clusterId);
    const backups = own?.backups ?? [];
    this.#learn(backups.map(({ madeAtMs }) => madeAtMs));
    if (own !== undefined && own.newest.madeAtMs > this.#report.lastAtMs) {
      this.#warn(
        `${place.locate(own.newest.name)} is dated in the future. Check the servers' clocks; backups continue.`,
      );
    }
    const warnings = [misplaced ?? [], (await this.#rollbackIn(place, backups)) ?? []].flat();
    for (const warning of warnings) if (!this.#warnings.includes(warning)) this.#warn(warning);
    this.#warnings = warnings;
    return { place, own };
  }

  async #rollbackIn(place: Destination, backups: readonly StoredBackup[]) {
    // Asked after the listing, so none of those can rightly be ahead. The next look asks again.
    const revision = await this.#source.revision().catch(() => Number.POSITIVE_INFINITY);
    const ahead = aheadOf(revision, backups);
    return (
      ahead &&
      `${place.locate(ahead.name)} is ahead of the chat, so the servers' disks were rolled back. It may hold messages that the chat has lost: move it to a safe place.`
    );
  }

  async #backUp(): Promise<void> {
    this.#announce({ running: true });
    const { place, own } = await this.#look();
    // A peer may have made it, and died before it could say so.
    if (!this.#isDue()) return;
    const { clusterId } = this.#source.status();
    await place.removeDrafts(prefixOf(clusterId)).catch((cause) => {
      this.#warn(`unfinished backups may remain: ${reasonOf(cause)}`);
    });
    if (own?.restoredFrom === undefined) await this.#noteOrigin(place, clusterId);
    const made = await this.#source.snapshot((head, chat) => this.#save(place, head, chat));
    // Only what was there before the snapshot goes, so two nodes never delete each other's.
    const earlier = own?.backups.filter(({ name }) => name !== made.name) ?? [];
    await this.#prune(place, surplusOf(made, earlier, this.#config.keep)).catch((cause) => {
      this.#complain(`the backup is safe, but old ones can't be deleted: ${reasonOf(cause)}`);
    });
  }

  async #noteOrigin(place: Destination, clusterId: string): Promise<void> {
    const origin = readOrigin(this.#self.dbPath);
    if (origin === undefined) return;
    const note = Buffer.from(`Cluster ${clusterId} was restored from cluster ${origin}.\n`);
    await place.write(originNameOf(clusterId, origin), ReadableStream.from([note]), note.length);
  }

  async #save(place: Destination, head: BackupHead, chat: AsyncIterable<Uint8Array>) {
    const { encrypt_to: keys } = this.#config;
    const { revision, bytes, madeAtMs } = head;
    const name = nameOf(head, keys !== undefined);
    const plain = this.#content(head, chat);
    const content = keys ? await encrypterFor(keys).encrypt(ReadableStream.from(plain)) : plain;
    await place.write(name, content, bytes);
    this.#announce({ lastAtMs: madeAtMs });
    this.#announceSuccess();
    this.#logger.info({ event: "backup", revision, bytes }, `backed up to ${place.locate(name)}`);
    return { ...head, name };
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

  async #prune(place: Destination, surplus: readonly StoredBackup[]): Promise<void> {
    for (const { name } of surplus) {
      const isHidden = (await place.remove(name)) === "hidden";
      this.#progressMs = performance.now();
      if (!isHidden || this.#hasSeenVersions) continue;
      this.#hasSeenVersions = true;
      this.#warn(
        `${this.#config.to} keeps deleted backups as old versions. Unless a lifecycle rule expires those, it grows for ever.`,
      );
    }
  }
}
