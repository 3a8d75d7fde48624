// Short-lived users. They register, post, sign a second device in and out, change their password
// and delete the account. In between, their revoked credentials are tried on random nodes.
import type { OperationName, Reason, RequestOf, ResponseOf } from "@parley/protocol";
import { isCurable } from "../checkers/p7-no-errors.ts";
import type { SignIns } from "../checkers/sign-ins.ts";
import type { ClientHost } from "../client-host.ts";
import type { Coverage } from "../coverage.ts";
import type { History } from "../history.ts";
import type { Network } from "../world/network.ts";
import type { Prng } from "../world/prng.ts";
import { VirtualProcess } from "../world/process.ts";
import type { Scheduler } from "../world/scheduler.ts";
import { type RawResult, rawRequest } from "./raw-session.ts";

const NAME = "guest";
/** Attempts per request, rotating through the nodes. */
const TRIES_MAX = 20;
const RETRY_US = 400_000;
/** Attempts with each revoked credential. */
const PROBES = 4;

export class Guests {
  readonly #parts: GuestsParts;
  readonly #process: VirtualProcess;
  #count = 0;
  #stopped = false;

  constructor(parts: GuestsParts) {
    this.#parts = parts;
    parts.network.addMachine(NAME);
    this.#process = new VirtualProcess(NAME, parts.scheduler);
  }

  start(): void {
    const { scheduler, random, gapUsMean } = this.#parts;
    scheduler.after(random.exponential(gapUsMean), () => {
      if (this.#stopped) return;
      this.#process.deliver(() => {
        this.#visit().finally(() => this.start());
      });
    });
  }

  stop(): void {
    this.#stopped = true;
  }

  async #visit(): Promise<void> {
    // Whoever comes first would own the instance.
    if (this.#parts.clients.some(({ accountId }) => accountId === 0)) return;
    this.#count += 1;
    const username = `guest-${this.#count}`;
    const password = `first password of ${username}`;
    const made = await this.#ask("register", { username, password, displayName: "" });
    if (made === undefined) return;
    let token: string | undefined = made.token;
    await this.#talk(token, made.account?.id ?? 0);
    await this.#leaveOtherDevice(token, username, password);
    const newPassword = `next password of ${username}`;
    await this.#changePassword(token, username, password, newPassword);
    if (this.#parts.areDeactivated) token = await this.#deactivate(token, username, newPassword);
    if (token === undefined) return;
    const gone = await this.#ask("deleteAccount", { password: newPassword }, token);
    if (gone === undefined) return;
    this.#parts.coverage.add("accounts-deleted");
    this.#parts.signIns.ended(token, gone.revision);
    this.#parts.signIns.ended(newPassword, gone.revision);
    await this.#tryToken(token);
    await this.#tryPassword(username, newPassword);
  }

  /** Only if there is a public room. */
  async #talk(token: string, accountId: number): Promise<void> {
    const { rooms, random, history } = this.#parts;
    if (rooms().length === 0) return;
    const roomId = random.pick(rooms());
    const joined = await this.#ask("joinRoom", { roomId }, token);
    if (joined === undefined) return;
    const send = { roomId, clientMessageId: this.#uuid(), body: "just passing" };
    const kind = { kind: "send", ...send, files: [], ordered: false } as const;
    const operation = history.invoke(NAME, accountId, 0, kind);
    const sent = await this.#ask("send", send, token);
    history.complete(
      operation,
      sent?.message === undefined
        ? { kind: "unknown", reason: "refused, or no answer" }
        : { kind: "sent", message: sent.message, replicas: sent.replicas },
    );
  }

  async #leaveOtherDevice(token: string, username: string, password: string): Promise<void> {
    const { signIns, coverage } = this.#parts;
    const other = await this.#ask("login", { username, password, device: "a borrowed one" });
    if (other === undefined) return;
    // Asked with its own token: a login whose answer was lost has left a session, too.
    const listed = await this.#ask("listSessions", {}, other.token);
    const session = listed?.sessions.find(({ current }) => current);
    if (session === undefined) return;
    coverage.add("sessions-listed");
    const ended = await this.#ask("revokeSession", { sessionId: session.id }, token);
    if (ended === undefined) return;
    coverage.add("sessions-revoked");
    signIns.ended(other.token, ended.revision);
    await this.#tryToken(other.token);
  }

  async #changePassword(
    token: string,
    username: string,
    password: string,
    newPassword: string,
  ): Promise<void> {
    const { signIns, coverage } = this.#parts;
    const other = await this.#ask("login", { username, password, device: "another one" });
    const changed = await this.#ask("changePassword", { password, newPassword }, token);
    if (changed === undefined) return;
    coverage.add("passwords-changed");
    signIns.ended(password, changed.revision);
    if (other !== undefined) {
      signIns.ended(other.token, changed.revision);
      await this.#tryToken(other.token);
    }
    await this.#tryPassword(username, password);
  }

  /** The owner deactivates and reactivates the account. Returns the token to go on with. */
  async #deactivate(
    token: string,
    username: string,
    password: string,
  ): Promise<string | undefined> {
    const { signIns, coverage, owner } = this.#parts;
    const setActive = (active: boolean) =>
      this.#ask("setAccountActive", { username, active }, owner()?.token);
    const deactivated = await setActive(false);
    if (deactivated === undefined) return token;
    signIns.ended(token, deactivated.revision);
    signIns.ended(password, deactivated.revision);
    await this.#tryToken(token);
    await this.#tryPassword(username, password);
    if ((await setActive(true)) === undefined) return undefined;
    // Reactivation brings back the password, but no session.
    await this.#tryToken(token);
    const back = await this.#ask("login", { username, password });
    if (back !== undefined) coverage.add("accounts-reactivated");
    return back?.token;
  }

  /** Reads and writes with a token that has ended. */
  async #tryToken(token: string): Promise<void> {
    const { random, signIns, coverage } = this.#parts;
    const probe = async (): Promise<void> => {
      const isWrite = random.chance(0.3);
      const consistency = random.chance(0.5) ? 2 : 1;
      const result = isWrite
        ? await this.#once("updateProfile", { displayName: "X", requestId: this.#uuid() }, token)
        : await this.#once("listRooms", { consistency }, token);
      if (result.kind === "ok") {
        signIns.answered(token, isWrite ? "a write" : "a read", result.response.revision);
      } else if (reasonOf(result) === "UNAUTHENTICATED") coverage.add("ended-tokens-refused");
    };
    await Promise.all(Array.from({ length: PROBES }, probe));
  }

  async #tryPassword(username: string, password: string): Promise<void> {
    const { signIns, coverage } = this.#parts;
    const result = await this.#once("login", { username, password, requestId: this.#uuid() }, "");
    if (result.kind === "ok") signIns.answered(password, "a login", result.response.revision);
    else if (reasonOf(result) === "WRONG_CREDENTIALS") coverage.add("old-passwords-refused");
    else if (reasonOf(result) === "PERMISSION_DENIED") coverage.add("deactivated-logins-refused");
  }

  /** Retries with one request id. Returns undefined if refused or never answered. */
  async #ask<N extends OperationName>(
    name: N,
    fields: Partial<RequestOf<N>>,
    token = "",
  ): Promise<ResponseOf<N> | undefined> {
    const request = { requestId: this.#uuid(), ...fields };
    for (let attempt = 0; attempt < TRIES_MAX && !this.#stopped; attempt += 1) {
      const result = await this.#once(name, request, token);
      if (result.kind === "ok") return result.response;
      const reason = reasonOf(result);
      if (reason !== undefined && reason !== "RATE_LIMITED" && !isCurable(reason)) return undefined;
      await new Promise<void>((resolve) => {
        this.#parts.scheduler.after(RETRY_US, () => this.#process.deliver(resolve));
      });
    }
    return undefined;
  }

  #once<N extends OperationName>(
    name: N,
    fields: Partial<RequestOf<N>>,
    token: string,
  ): Promise<RawResult<N>> {
    const { scheduler, network, nodes, random } = this.#parts;
    const node = random.pick(nodes);
    const options = { scheduler, network, process: this.#process, machine: NAME, node, token };
    return rawRequest(options, name, fields);
  }

  #uuid(): string {
    return this.#parts.random.pick(this.#parts.clients).uuid7();
  }
}

export interface GuestsParts {
  readonly clients: readonly ClientHost[];
  readonly nodes: readonly string[];
  /** The regular users' rooms. */
  readonly rooms: () => readonly number[];
  /** Whether the instance's owner deactivates each guest for a while. */
  readonly areDeactivated: boolean;
  readonly owner: () => ClientHost | undefined;
  readonly random: Prng;
  readonly gapUsMean: number;
  readonly scheduler: Scheduler;
  readonly network: Network;
  readonly history: History;
  readonly coverage: Coverage;
  readonly signIns: SignIns;
}

function reasonOf(result: RawResult<OperationName>): Reason | undefined {
  return result.kind === "error" ? result.error.reason : undefined;
}
