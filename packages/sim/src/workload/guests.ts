// Short-lived users. They register, post, sign a second device in and out, change their password
// and delete the account. In between, their revoked credentials are tried on random nodes.
import { AccountRole, BotTokenKind } from "@parley/protocol";
import type { SignIns } from "../checkers/identity/sign-ins.ts";
import type { ClientHost } from "../client-host.ts";
import type { Coverage, CoverageName } from "../coverage.ts";
import type { Prng } from "../world/prng.ts";
import type { Scheduler } from "../world/scheduler.ts";
import { reasonOf, type Visitor } from "./visitor.ts";

/** Attempts with each revoked credential. */
const PROBES = 4;
/** Of a scheduled post. Some come due before their issuer leaves, and some after. */
const AHEAD_MS_MAX = 3_000;

export class Guests {
  readonly #parts: GuestsParts;
  readonly #visitor: Visitor;
  #count = 0;

  constructor(parts: GuestsParts) {
    this.#parts = parts;
    this.#visitor = parts.visitor;
  }

  start(): void {
    const { scheduler, random, gapUsMean } = this.#parts;
    scheduler.after(random.exponential(gapUsMean), () => {
      if (this.#visitor.isStopped) return;
      this.#visitor.process.deliver(() => {
        this.#visit().finally(() => this.start());
      });
    });
  }

  stop(): void {
    this.#visitor.isStopped = true;
  }

  async #visit(): Promise<void> {
    // Whoever comes first would own the instance.
    if (this.#parts.clients.some(({ accountId }) => accountId === 0)) return;
    this.#count += 1;
    const username = `guest-${this.#count}`;
    const password = `first password of ${username}`;
    const made = await this.#visitor.ask("register", { username, password, displayName: "" });
    if (made === undefined) return;
    let token: string | undefined = made.token;
    await this.#talk(token, made.account?.id ?? 0);
    await this.#leaveOtherDevice(token, username, password);
    const newPassword = `next password of ${username}`;
    await this.#changePassword(token, username, password, newPassword);
    if (this.#parts.areDeactivated) token = await this.#deactivate(token, username, newPassword);
    if (token === undefined) return;
    const gone = await this.#visitor.ask("deleteAccount", { password: newPassword }, token);
    if (gone === undefined) return;
    this.#parts.coverage.add("accounts-deleted");
    this.#parts.signIns.ended(token, gone.revision);
    this.#parts.signIns.ended(newPassword, gone.revision);
    await this.#tryToken(token);
    await this.#tryPassword(username, newPassword);
  }

  /** Only if there is a public room. */
  async #talk(token: string, accountId: number): Promise<void> {
    const { rooms, random } = this.#parts;
    if (rooms().length === 0) return;
    const roomId = random.pick(rooms());
    const joined = await this.#visitor.ask("joinRoom", { roomId }, token);
    if (joined === undefined) return;
    await this.#visitor.send({ id: accountId, token }, roomId, "just passing");
  }

  async #leaveOtherDevice(token: string, username: string, password: string): Promise<void> {
    const { signIns, coverage } = this.#parts;
    const other = await this.#visitor.ask("login", {
      username,
      password,
      device: "a borrowed one",
    });
    if (other === undefined) return;
    // Asked with its own token: a login whose answer was lost has left a session, too.
    const listed = await this.#visitor.ask("listSessions", {}, other.token);
    const session = listed?.sessions.find(({ current }) => current);
    if (session === undefined) return;
    coverage.add("sessions-listed");
    const ended = await this.#visitor.ask("revokeSession", { sessionId: session.id }, token);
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
    const other = await this.#visitor.ask("login", { username, password, device: "another one" });
    const changed = await this.#visitor.ask("changePassword", { password, newPassword }, token);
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
    const { signIns, coverage, owner, random } = this.#parts;
    const setActive = (active: boolean) =>
      this.#visitor.ask("setAccountActive", { username, active }, owner()?.token);
    const bot = await this.#makeBot(token, username);
    const deactivated = await setActive(false);
    if (deactivated === undefined) return token;
    const adoption =
      bot && random.chance(0.5)
        ? await this.#visitor.ask("adoptBot", { botId: bot.id }, owner()?.token)
        : undefined;
    if (bot !== undefined) {
      signIns.ended(bot.token, deactivated.revision);
      await this.#tryToken(bot.token, "leavers-bots-refused");
    }
    signIns.ended(token, deactivated.revision);
    signIns.ended(password, deactivated.revision);
    await this.#tryToken(token);
    await this.#tryPassword(username, password);
    if ((await setActive(true)) === undefined) return undefined;
    // Reactivation brings back the password, but no session, and no token of an adopted bot.
    await this.#tryToken(token);
    if (bot && adoption) await this.#tryToken(bot.token, "adopted-bots-tokens-refused");
    const back = await this.#visitor.ask("login", { username, password });
    if (back !== undefined) coverage.add("accounts-reactivated");
    return back?.token;
  }

  /** As an admin for a moment. The token and its scheduled post must stop with them (P13). */
  async #makeBot(
    token: string,
    username: string,
  ): Promise<{ id: number; token: string } | undefined> {
    const visitor = this.#visitor;
    const setRole = (role: AccountRole) =>
      visitor.ask("setAccountRole", { username, role }, this.#parts.owner()?.token);
    // Tokens have issuers once the state has the version that brought this operation.
    const isUpgraded = await visitor.once(
      "keepWebhook",
      { tokenId: 1, requestId: visitor.uuid() },
      token,
    );
    if (reasonOf(isUpgraded) !== "SESSION_NOT_FOUND") return undefined;
    await setRole(AccountRole.ACCOUNT_ROLE_ADMIN);
    const made = await visitor.ask("createBot", { name: `bot-of-${username}` }, token);
    const secret = `the-secret-of-${username}-and-a-bot`;
    const request = {
      botId: made?.account?.id ?? 0,
      kind: BotTokenKind.BOT_TOKEN_KIND_API,
      secret,
    };
    const issued = await visitor.ask("createBotToken", request, token);
    await setRole(AccountRole.ACCOUNT_ROLE_MEMBER);
    if (issued === undefined) return undefined;
    const botToken = `xoxb-${secret}`;
    // Notes to itself, of which no client knows.
    const notes = await visitor.ask("openDirect", { username: `bot-of-${username}` }, botToken);
    const dueAtMs = (issued.token?.createdAtMs ?? 0) + this.#parts.random.int(AHEAD_MS_MAX);
    const post = { roomId: notes?.room?.id ?? 0, body: "from a leaver", dueAtMs };
    await visitor.ask("schedulePost", { ...post, requestId: visitor.uuid() }, botToken);
    return { id: request.botId, token: botToken };
  }

  /** Reads and writes with a token that has ended. */
  async #tryToken(token: string, counter: CoverageName = "ended-tokens-refused"): Promise<void> {
    const { random, signIns, coverage } = this.#parts;
    const probe = async (): Promise<void> => {
      const isWrite = random.chance(0.3);
      const consistency = random.chance(0.5) ? 2 : 1;
      const result = isWrite
        ? await this.#visitor.once(
            "updateProfile",
            { displayName: "X", requestId: this.#visitor.uuid() },
            token,
          )
        : await this.#visitor.once("listRooms", { consistency }, token);
      if (result.kind === "ok") {
        signIns.answered(token, isWrite ? "a write" : "a read", result.response.revision);
      } else if (reasonOf(result) === "UNAUTHENTICATED") coverage.add(counter);
    };
    await Promise.all(Array.from({ length: PROBES }, probe));
  }

  async #tryPassword(username: string, password: string): Promise<void> {
    const { signIns, coverage } = this.#parts;
    const result = await this.#visitor.once(
      "login",
      { username, password, requestId: this.#visitor.uuid() },
      "",
    );
    if (result.kind === "ok") signIns.answered(password, "a login", result.response.revision);
    else if (reasonOf(result) === "WRONG_CREDENTIALS") coverage.add("old-passwords-refused");
    else if (reasonOf(result) === "PERMISSION_DENIED") coverage.add("deactivated-logins-refused");
  }
}

export interface GuestsParts {
  readonly clients: readonly ClientHost[];
  readonly visitor: Visitor;
  /** The regular users' rooms. */
  readonly rooms: () => readonly number[];
  /** Whether the instance's owner deactivates each guest for a while. */
  readonly areDeactivated: boolean;
  readonly owner: () => ClientHost | undefined;
  readonly random: Prng;
  readonly gapUsMean: number;
  readonly scheduler: Scheduler;
  readonly coverage: Coverage;
  readonly signIns: SignIns;
}
