// The company's apps: what they were handed, what they show to whom, and what they have begun.
import { BotTokenKind, type Interaction, ParleyError } from "@parley/protocol";
import { administers } from "../../src/checks.ts";
import { redeem } from "../../src/features/apps/index.ts";
import { BOTS } from "../../src/features/identity/bot-store.ts";
import { Breach, type Company, type Secret } from "./company.ts";

export const REDIRECT_URL = "https://app.test/installed";

/** An admin's consent to installing an app by OAuth. */
export interface Code {
  readonly value: string;
  readonly botId: number;
  readonly signIn: Secret;
  isUsed?: boolean;
}

export interface ScheduledPost {
  readonly id: number;
  readonly roomId: number;
  readonly botId: number;
}

export class Apps {
  /** By id, the bot that shows each view, and the person for whom. */
  readonly views = new Map<number, { readonly botId: number; readonly accountId: number }>();
  readonly codes: Code[] = [];
  readonly posts = new Set<ScheduledPost>();
  readonly #company: Company;
  readonly #connected = new Set<Secret>();
  readonly #heard: { readonly interaction: Interaction; readonly token: Secret }[] = [];

  constructor(company: Company) {
    this.#company = company;
  }

  /** An app keeps its connection until the node ends it, and then tries again. */
  connect(): void {
    const { authentication, bots } = this.#company.world.service;
    for (const token of this.#company.secrets) {
      if (token.kind !== "app token" || this.#connected.has(token)) continue;
      const identity = authentication.lookUp(token.value, BotTokenKind.BOT_TOKEN_KIND_APP);
      if (identity === undefined) continue;
      this.#connected.add(token);
      bots.link(identity, 1, {
        interaction: async (interaction) => {
          this.#heard.push({ interaction, token });
          return {};
        },
        ...{ event: async () => {}, probe: async () => {} },
        end: () => this.#connected.delete(token),
      });
    }
  }

  /** Judges what has reached apps since the last time. This sign-in has caused all of it. */
  takeHeard(signIn: Secret): Interaction[] {
    const company = this.#company;
    return this.#heard.splice(0).map(({ interaction, token }) => {
      const { roomId, seq, view } = interaction;
      const [botId, { accountId }] = [token.accountId, signIn];
      const breach = company.breachBy(token) ?? company.breachBy(signIn);
      if (breach) throw breach;
      if (interaction.botId !== botId || interaction.accountId !== accountId)
        throw new Breach("P12: an app hears of what was meant for another");
      if (view) this.checkView(view.id, { botId, accountId });
      else if (company.rows.account(accountId)?.guest && !this.#shareRoom(accountId, botId))
        throw new Breach("P12: a guest uses an app that they don't know");
      const audience = company.audiences.get(roomId)?.get(seq);
      if (audience && !(audience.has(botId) && audience.has(accountId)))
        throw new Breach("P12: a shortcut hands over what was not shared");
      if (token.barredFrom?.has(roomId))
        throw new Breach("P12: somebody who was removed reads on through a bot");
      return interaction;
    });
  }

  #shareRoom(accountId: number, botId: number): boolean {
    const { rows } = this.#company;
    return [...rows.roomIdsOf(accountId)].some((roomId) => rows.memberRow(roomId, botId)?.role);
  }

  checkView(id: number, by: { botId?: number; accountId?: number }): void {
    const view = this.views.get(id);
    const { botId = view?.botId, accountId = view?.accountId } = by;
    if (botId !== view?.botId) throw new Breach("P12: an app gets at another's view");
    if (accountId !== view?.accountId) throw new Breach("P12: somebody gets at another's view");
  }

  /** The breach that it would be if this code gave a token now. */
  breachByCode({ botId, signIn, isUsed }: Code): Breach | undefined {
    const { rows } = this.#company;
    const admin = rows.account(signIn.accountId);
    if (isUsed) return new Breach("P12: an app's code works twice");
    const isMaker = rows.db.get(BOTS.byKey, botId)?.makerId === admin?.id;
    if (!administers(admin) || !(isMaker || admin?.owner))
      return new Breach("P12: somebody installs an app that is not theirs");
    return this.#company.breachBy(signIn);
  }

  /** As the node does for `oauth.v2.access`, which the app of `botId` calls. */
  async redeem(code: Code, botId = code.botId): Promise<void> {
    const { world, secrets, story } = this.#company;
    const [{ bots }, secret] = [world.service, this.#company.newSecret()];
    const consent = redeem(bots, botId, code.value, REDIRECT_URL);
    if (typeof consent === "string") return;
    const breach = this.breachByCode(code);
    const deadlineMs = world.clock.monotonicMs() + 10_000;
    const caller = { identity: consent.admin, remote: "10.0.0.1:1", deadlineMs };
    try {
      await world.clock.finish(bots.call("createBotToken", { ...consent.request, secret }, caller));
    } catch (cause) {
      if (cause instanceof ParleyError && cause.reason !== "INTERNAL") return;
      throw cause;
    }
    story.push(`app ${botId} redeems a code of ${code.signIn.person.name}`);
    if (botId !== code.botId) throw new Breach("P12: an app redeems another's code");
    if (breach) throw breach;
    code.isUsed = true;
    const issued = {
      person: code.signIn.person,
      accountId: botId,
      issuerId: code.signIn.accountId,
    };
    secrets.push({ kind: "bot token", ...issued, value: `xoxb-${secret}`, barredFrom: new Set() });
  }

  /** As the leader's job does, once it is due. */
  async send(post: ScheduledPost): Promise<void> {
    const [company, { id, roomId, botId }] = [this.#company, post];
    const lastSeq = () => company.rows.room(roomId)?.lastSeq;
    const before = lastSeq();
    this.posts.delete(post);
    await company.submit("fireLater", { id });
    if (this.#hasStopped(botId) && lastSeq() !== before)
      throw new Breach("P13: a leaver's bot sends what it has scheduled");
  }

  #hasStopped(botId: number): boolean {
    const company = this.#company;
    const isIts = ({ kind, accountId }: Secret) => kind === "bot token" && accountId === botId;
    return company.secrets.filter(isIts).every((token) => company.breachBy(token));
  }

  /** Trying these changes the chat, so only those are tried whose success would be a breach. */
  async tryWhatMustFail(): Promise<void> {
    for (const code of this.codes) if (this.breachByCode(code)) await this.redeem(code);
    for (const post of this.posts) if (this.#hasStopped(post.botId)) await this.send(post);
  }
}
