import { BotTokenKind } from "@parley/protocol";
import { BOTS } from "../../../src/features/identity/bot-store.ts";
import { SCOPE_NAMES } from "../../../src/grants.ts";
import { SIGN_INS } from "../../../src/state/tables.ts";
import { STATE_VERSION_0_4_0 } from "../../../src/state-version.ts";
import { Breach, type Company } from "../company.ts";
import type { Session } from "../tries.ts";
import { makeInvite, remove } from "./rooms.ts";

import type { Step } from "./turn.ts";

const TOKENS = SIGN_INS.where("grants > 0 ORDER BY id");

export async function giveToken(
  company: Company,
  admin: Session,
  botId: number,
  kind: "bot token" | "app token" = "bot token",
): Promise<void> {
  const [secret, isOfApp] = [company.newSecret(), kind === "app token"];
  // 0.3.0 has only the default scopes.
  const isUpgraded = company.rows.meta.stateVersion >= STATE_VERSION_0_4_0;
  const request = {
    botId,
    kind: isOfApp ? BotTokenKind.BOT_TOKEN_KIND_APP : BotTokenKind.BOT_TOKEN_KIND_API,
    secret,
    scopes: isUpgraded && !isOfApp ? [...SCOPE_NAMES.keys()] : [],
  };
  if (!(await company.call("createBotToken", request, admin.token))) return;
  const issued = { person: admin.person, accountId: botId, issuerId: admin.account.id };
  const value = `${isOfApp ? "xapp" : "xoxb"}-${secret}`;
  company.secrets.push({ kind, ...issued, value, barredFrom: new Set() });
}

export const BOT_STEPS = {
  async createBot(turn, company) {
    const { token } = turn.admin();
    const name = `bot${company.accounts.length}`;
    turn.touch((await company.call("createBot", { name }, token))?.account?.id);
  },
  createBotToken: (turn, company) => giveToken(company, turn.admin(), turn.bot().id),
  async "bring one's bot into a room"(turn, company) {
    const { roomId, ...maker } = turn.inRoom();
    const username = `bot${company.accounts.length}`;
    const { account } = (await company.call("createBot", { name: username }, maker.token)) ?? {};
    if (account === undefined) return;
    await giveToken(company, maker, account.id);
    await company.call("inviteMember", { roomId, username }, maker.token);
    const host = turn.session(({ id }) => company.rows.memberRow(roomId, id)?.role === 3);
    await makeInvite(company, host, { roomId });
    if (turn.of([true, false])) await remove(company, host, { roomId, ban: true }, maker.account);
  },
  async updateBot(turn, company) {
    const [{ id: botId }, admin, signingSecret] = [turn.bot(), turn.admin(), company.newSecret()];
    const value = `https://${admin.person.name}.test/${signingSecret}`;
    const request = { botId, requestUrl: value, signingSecret };
    const issued = { person: admin.person, accountId: botId, issuerId: admin.account.id };
    if (await company.call("updateBot", request, admin.token))
      company.secrets.push({ kind: "request URL", ...issued, value });
  },
  async createWebhook(turn, company) {
    const [{ roomId, person, account, token }, value] = [turn.inRoom(), company.newSecret()];
    const reply = await company.call("createWebhook", { roomId, secret: value }, token);
    const issued = { person, accountId: reply?.account?.id ?? 0, issuerId: account.id };
    if (reply) company.secrets.push({ kind: "webhook", ...issued, value });
  },
  async keepWebhook(turn, company) {
    const [webhook, admin] = [turn.secret(({ kind }) => kind === "webhook"), turn.admin()];
    // A room's webhook gets its account and its token in one revision.
    if (await company.call("keepWebhook", { tokenId: webhook.accountId }, admin.token))
      webhook.issuerId = admin.account.id;
  },
  async adoptBot(turn, company) {
    const [{ id: botId }, { account, token }] = [turn.bot(), turn.admin()];
    const maker = company.rows.account(company.rows.db.get(BOTS.byKey, botId)?.makerId ?? 0);
    if (!(await company.call("adoptBot", { botId }, token)) || maker?.id === account.id) return;
    if (!account.owner && !company.isGone(maker?.id) && !maker?.guest)
      throw new Breach("P12: an admin takes a colleague's bot");
    for (const secret of company.secrets.filter(({ accountId }) => accountId === botId)) {
      const isTrusted = company.rows.account(secret.issuerId ?? 0)?.owner;
      secret.isSuperseded ||= secret.issuerId !== account.id && !isTrusted;
    }
  },
  "a bot writes"(turn, company) {
    const { value } = turn.secret(({ kind }) => kind === "bot token");
    return company.call("updateProfile", { displayName: "Robot" }, value);
  },
  async "a bot makes a private room for somebody"(turn, company) {
    const [{ value }, { username }] = [
      turn.secret(({ kind }) => kind === "bot token"),
      turn.account(),
    ];
    const request = { name: company.newSecret(), visibility: 2 as const };
    const roomId = (await company.call("createRoom", request, value))?.room?.id ?? 0;
    await company.call("inviteMember", { roomId, username }, value);
  },
  revokeBotToken(turn, company) {
    const tokenId = turn.of(company.rows.db.all(TOKENS)).id;
    return company.call("revokeBotToken", { tokenId }, turn.admin().token);
  },
  deleteBot: (turn, company) =>
    company.call("deleteBot", { botId: turn.bot().id }, turn.admin().token),
} satisfies Record<string, Step>;
