import { FACTORS } from "../../../packages/chat/src/features/identity/credentials/factor-checks.ts";
import { SUBSCRIPTION } from "../../../packages/chat/test/stories.ts";
import { codeAt, FACTOR_SECRET } from "../../../packages/chat/test/support/company.ts";
import { SCIM_SECRET } from "../company.ts";
import { confirm, isCurrentLink, logIn, passwordOf, signedIn, useLink } from "../tries.ts";
import { claimsOf, forgetRecords } from "./outside.ts";
import type { Step } from "./turn.ts";

export const OWN_STEPS = {
  async usePasswordLink(turn, company) {
    const link = turn.secret((one) => one.kind.endsWith("link") && isCurrentLink(company, one));
    const { work, home } = link.person;
    await useLink(company, link, turn.of([undefined, work, work, home]));
  },
  async "pass a link on"(turn, company) {
    const link = turn.secret((one) => one.kind === "mailed link" && isCurrentLink(company, one));
    // Whoever gives away the way into their own account has shared it.
    if (company.factsOf(link.accountId).holder || company.factsOf(link.accountId).vouched.size)
      return;
    company.secrets.push({ ...link, person: turn.person() });
  },
  login: (turn, company) =>
    logIn(
      company,
      turn.secret(({ kind }) => kind === "password"),
    ),
  logout: (turn, company) => company.call("logout", {}, turn.session(({ owner }) => !owner).token),
  async "steal a password"(turn, company) {
    const [account, person] = [turn.account(), turn.person()];
    const [{ id: accountId, passwordHash }, facts] = [account, company.factsOf(account.id)];
    if (passwordHash === "" || facts.holder === person || facts.vouched.has(person)) return;
    company.story.push(`${person.name} steals the password of ${account.username}`);
    facts.intruders.add(person);
    const value = passwordHash.replace("$plain$", "");
    company.secrets.push({ kind: "password", person, accountId, value });
    await logIn(company, { kind: "password", person, accountId, value });
  },
  async changePassword(turn, company) {
    const { person, account, token } = turn.session();
    const [password, newPassword] = [passwordOf(company, person, account), company.newSecret()];
    if (!password || !(await company.call("changePassword", { password, newPassword }, token)))
      return;
    company.secrets.push({ kind: "password", person, accountId: account.id, value: newPassword });
    for (const secret of company.secrets) if (secret.value === token) secret.issuerId = undefined;
  },
  forgotPassword: (turn, company) =>
    company.call("forgotPassword", { name: turn.account().username }),
  async setOwnEmail(turn, company) {
    const { person, account, token } = turn.session();
    const password = passwordOf(company, person, account);
    const email = turn.of([person.home, person.work, ""]);
    if (password) await company.call("setOwnEmail", { email, password }, token);
  },
  confirmEmail: (turn, company) =>
    confirm(
      company,
      turn.secret(({ kind }) => kind === "confirmation"),
    ),
  async linkProvider(turn, company) {
    const { person, account, token } = turn.session();
    const password = passwordOf(company, person, account);
    const request = { secret: SCIM_SECRET, url: claimsOf(company, person), password };
    if (!password || !(await company.call("linkProvider", request, token))) return;
    company.noteConnected(account.id, person.subject, true);
  },
  async signInDevice(turn, company) {
    const [{ person, token }, secret] = [turn.session(), company.newSecret()];
    const { code = "" } = (await company.call("signInDevice", { secret })) ?? {};
    await company.call("confirmDevice", { code }, token);
    signedIn(company, person, "device's code", await company.call("signInDevice", { secret }));
  },
  async deleteAccount(turn, company) {
    const { person, account, token } = turn.session(({ owner }) => !owner);
    const password = passwordOf(company, person, account);
    if (password && (await company.call("deleteAccount", { password }, token)))
      forgetRecords(company, account.id);
  },
  async addSecondFactor(turn, company) {
    const { person, account, token } = turn.session();
    const password = passwordOf(company, person, account);
    const factor = { secret: FACTOR_SECRET, code: codeAt(company.world) };
    if (password)
      await company.call(
        "addSecondFactor",
        { username: account.username, password, ...factor },
        token,
      );
  },
  async removeSecondFactor(turn, company) {
    const { token } = turn.session(
      ({ id }) => company.rows.db.get(FACTORS.byKey, id) !== undefined,
    );
    // Each code works once.
    await company.world.clock.advance(30_000);
    await company.call("removeSecondFactor", { code: codeAt(company.world) }, token);
  },
  async setPush(turn, company) {
    const signIn = turn.secret(({ kind }) => kind === "sign-in");
    const endpoint = `https://push.test/${company.newSecret()}`;
    company.deliveries.devices.set(endpoint, signIn);
    await company.call("createPushKey", {}, signIn.value);
    await company.call("setPush", { subscription: { ...SUBSCRIPTION, endpoint } }, signIn.value);
  },
  queueDigest: (turn, company) => company.submit("queueDigest", { accountId: turn.account().id }),
} satisfies Record<string, Step>;
