// Sends pushes for one term of leadership. Each result goes into the log, where the next leader
// finds it. A push in flight at a crash is sent again, and the service worker shows it once.
import { setTimeout as pause } from "node:timers/promises";
import { askStore, commandOf, NOBODY } from "@parley/chat";
import { SUBSCRIBED } from "@parley/chat/features/push";
import { type DuePush, type DuePushes, duePushes } from "@parley/chat/features/push-due";
import type { Replica } from "@parley/chat/service";
import { reasonOf } from "@parley/platform/errors";
import type { PushResult } from "@parley/protocol";
import pLimit from "p-limit";
import type { Outcome } from "./outcome.ts";
import type { PushCounts, PushParts } from "./push.ts";
import { PushService, SERVICE_LIFE_MS } from "./service.ts";

/** Gives a device on which the message is open the time to mark it as read. */
const DELAY_TICKS = 2;
/** Older messages only count as unread. */
const AGE_MS_MAX = 10 * 60_000;
/** How far back a new leader looks. */
const LOOK_BACK_REVISIONS = 50_000;
const PAGES_PER_TICK = 12;
/** Per subscription. The newest are kept. */
const WAITING_MAX = 20;
const REQUESTS_MAX = 256;
const RETRY_MS = [1_000, 4_000, 15_000, 60_000, 120_000];
/** Nothing makes up for a lost "signed out". Six hours stay within the life of a signed token. */
const LAST_RETRY_MS = [...RETRY_MS, ...Array<number>(12).fill(30 * 60_000)];
/** What Microsoft's service asks for. */
const RETRY_AFTER_MS_MAX = 15 * 60_000;
const SIGN_OUTS_PER_TICK = 200;
const RESULTS_PER_COMMAND = 1_000;
const QUORUM_MS_MAX = 5_000;
const LOG_PAUSE_MS = 60_000;

interface SenderParts extends PushParts {
  readonly replica: Replica;
  readonly term: number;
  /** By the cluster's clock. */
  readonly nowMs: () => number;
  readonly counts: PushCounts;
}

/** What to send is read at the last moment, when the message or the sign-in may be gone. */
interface Job {
  readonly sessionId: number;
  readonly messageId: number;
  readonly service: PushService;
}

interface Attempt {
  /** Undefined if it could not be read. */
  readonly push?: DuePush;
  readonly outcome: Outcome;
}

export class PushSender {
  readonly #parts: SenderParts;
  readonly #limit = pLimit(REQUESTS_MAX);
  /** By origin. */
  readonly #services = new Map<string, PushService>();
  /** By session. Each is sent in order. */
  readonly #queues = new Map<number, Job[]>();
  /** Each with what lets its queue go on. */
  readonly #unrecorded = new Map<PushResult, () => void>();
  /** The applied revision at each of the last ticks. */
  readonly #revisions: number[] = [];
  #cursor: number | undefined;
  #isRecording = false;
  #isClosed = false;

  constructor(parts: SenderParts) {
    this.#parts = parts;
  }

  get isInCharge(): boolean {
    const { replica, nodeId, term } = this.#parts;
    const view = replica.view();
    const leads = view.leaderId === nodeId && view.term === term;
    return leads && !this.#isClosed && SUBSCRIBED.in(replica.accessCache).size > 0;
  }

  close(): void {
    this.#isClosed = true;
  }

  async tick(): Promise<void> {
    const { replica } = this.#parts;
    if (this.#cursor === undefined) {
      // The previous leader's results must be applied first.
      const patience = { deadlineMs: performance.now() + QUORUM_MS_MAX };
      await replica.waitApplied(await replica.readIndex(patience), patience);
      this.#cursor = Math.max(0, replica.appliedRevision - LOOK_BACK_REVISIONS);
    }
    this.#record();
    await this.#tellSignedOut();
    for (const [origin, { createdAtMs }] of this.#services) {
      if (performance.now() - createdAtMs > SERVICE_LIFE_MS) this.#services.delete(origin);
    }
    if (this.#revisions.push(replica.appliedRevision) <= DELAY_TICKS) return;
    const end = this.#revisions.shift() ?? 0;
    for (let page = 0; page < PAGES_PER_TICK && this.#cursor < end; page += 1) {
      const due: DuePushes = await this.#read(this.#cursor, end, 0);
      this.#cursor = due.upToRevision;
      for (const push of due.pushes) this.#enqueue(push, due.keys);
    }
  }

  /** A subscription outlives its sign-in until the device has been told. */
  async #tellSignedOut(): Promise<void> {
    const { replica } = this.#parts;
    const { accessCache } = replica;
    const hasEnded = (id: number) =>
      (accessCache.session(id)?.expiresAtMs ?? 0) <= accessCache.time.ageMs;
    const ended = [...SUBSCRIBED.in(accessCache).keys()].filter(
      (id) => hasEnded(id) && !this.#queues.has(id),
    );
    for (const sessionId of ended.slice(0, SIGN_OUTS_PER_TICK)) {
      const due = await this.#read(replica.appliedRevision, replica.appliedRevision, sessionId);
      for (const push of due.pushes) this.#enqueue(push, due.keys);
    }
  }

  async #read(afterRevision: number, upToRevision: number, sessionId: number): Promise<DuePushes> {
    const { store, nowMs } = this.#parts;
    const range = { afterRevision, upToRevision, sinceMs: Math.floor(nowMs() - AGE_MS_MAX) };
    return await askStore(store, duePushes, { sessionId, ...range });
  }

  #enqueue(push: DuePush, keys: DuePushes["keys"]): void {
    const { sessionId, endpoint } = push.to;
    const origin = URL.parse(endpoint)?.origin ?? "";
    const service = this.#services.get(origin) ?? new PushService(this.#parts.config, keys);
    this.#services.set(origin, service);
    const job = { sessionId, messageId: push.messageId, service };
    const queue = this.#queues.get(sessionId);
    if (queue === undefined) void this.#drain(sessionId, [job]);
    else if (queue.push(job) > WAITING_MAX) {
      queue.shift();
      this.#parts.counts.dropped += 1;
    }
  }

  async #drain(sessionId: number, queue: Job[]): Promise<void> {
    this.#queues.set(sessionId, queue);
    for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
      const last = await this.#deliver(job);
      if (last === undefined) continue;
      const result = resultOf(job, last);
      // The next push depends on this one's count.
      await new Promise<void>((resolve) => {
        this.#unrecorded.set(result, resolve);
        this.#record();
      });
    }
    this.#queues.delete(sessionId);
  }

  /** Undefined if the push is no longer due, or no longer this node's to send. */
  async #deliver(job: Job): Promise<Attempt | undefined> {
    const { service } = job;
    for (let retries = 0; ; retries += 1) {
      const trying = service.limit(() => this.#limit(() => this.#attempt(job)));
      const attempt = await trying.catch((cause: unknown): Attempt => {
        const problem = `pushes are delayed: ${reasonOf(cause)}`;
        return { outcome: { kind: "refused", problem, retryAfterMs: 0 } };
      });
      if (attempt === undefined) return undefined;
      const { push, outcome } = attempt;
      if (outcome.problem && performance.now() - service.loggedAtMs > LOG_PAUSE_MS) {
        service.loggedAtMs = performance.now();
        this.#parts.logger.warn({ event: "push" }, outcome.problem);
      }
      const backoffMs = (push?.notice === "signed-out" ? LAST_RETRY_MS : RETRY_MS)[retries];
      if (outcome.retryAfterMs === undefined || backoffMs === undefined) return attempt;
      const askedMs = Math.min(outcome.retryAfterMs, RETRY_AFTER_MS_MAX);
      await pause(Math.max(backoffMs, askedMs), 0, { ref: false });
    }
  }

  async #attempt({ sessionId, messageId, service }: Job): Promise<Attempt | undefined> {
    if (!this.isInCharge) return undefined;
    const [push] = (await this.#read(messageId - 1, messageId, sessionId)).pushes;
    if (push === undefined) return undefined;
    const outcome = await service.send(push);
    this.#parts.counts[outcome.kind] += 1;
    return { push, outcome };
  }

  /** One command at a time. After a failure, the next tick tries again. */
  #record(): void {
    if (this.#isRecording || this.#unrecorded.size === 0) return;
    this.#isRecording = true;
    const results = [...this.#unrecorded.keys()].slice(0, RESULTS_PER_COMMAND);
    const command = commandOf("recordPushes", { results }, NOBODY);
    this.#parts.replica.propose(command, {
      deadlineMs: performance.now() + QUORUM_MS_MAX,
      onApplied: () => {
        this.#isRecording = false;
        for (const one of results) {
          this.#unrecorded.get(one)?.();
          this.#unrecorded.delete(one);
        }
        setImmediate(() => this.#record());
      },
      onFailed: () => {
        this.#isRecording = false;
      },
    });
  }
}

function resultOf(job: Job, { push, outcome }: Attempt): PushResult {
  return {
    sessionId: job.sessionId,
    messageId: push?.messageId ?? job.messageId,
    failed: outcome.kind !== "sent",
    gone: outcome.kind === "gone" || push?.notice === "signed-out",
    isNotice: push?.notice !== undefined,
  };
}
