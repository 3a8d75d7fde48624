// Somebody whose role the owner keeps changing, and who acts as an admin regardless. They have a
// second factor, and try each code at two nodes at once.
import { TOTP } from "otpauth";
import type { Prng } from "../world/prng.ts";
import type { Visitor } from "./visitor.ts";

const ACCOUNT = { username: "deputy", password: "the password of a deputy" };
const SECRET = "DEPUTY23".repeat(4);
const RECOVERY_CODES = [..."ABCDEFGH"].map((letter) => letter.repeat(16));

export interface DeputyParts {
  readonly visitor: Visitor;
  readonly random: Prng;
  readonly gapUsMean: number;
  /** Empty until the instance has an owner. */
  ownerToken(): string;
  dateMs(): number;
}

/** Lives until the visitor is stopped. */
export async function actAsDeputy({
  visitor,
  random,
  gapUsMean,
  ownerToken,
  dateMs,
}: DeputyParts): Promise<void> {
  const { username } = ACCOUNT;
  const appCode = () => new TOTP({ secret: SECRET }).generate({ timestamp: dateMs() });
  let token = "";
  const signIn = async () => {
    await visitor.ask("addSecondFactor", {
      ...ACCOUNT,
      secret: SECRET,
      code: appCode(),
      recoveryCodes: RECOVERY_CODES,
      beforeLogin: true,
    });
    const login = { ...ACCOUNT, code: random.pick([appCode(), random.pick(RECOVERY_CODES), "1"]) };
    const answers = await Promise.all([visitor.ask("login", login), visitor.ask("login", login)]);
    token = answers.find(Boolean)?.token ?? token;
  };
  const act = () =>
    Promise.all([
      visitor.ask(
        "setAccountRole",
        { username, role: random.pick([1, 2, 3, 3] as const) },
        ownerToken(),
      ),
      visitor.ask(
        "saveUserGroup",
        { name: `crew-${random.between(1, 99)}`, add: [username] },
        token,
      ),
    ]);
  while (!visitor.isStopped) {
    await visitor.pause(random.exponential(gapUsMean));
    if (ownerToken() === "") continue;
    if (token === "")
      token =
        ((await visitor.ask("register", ACCOUNT)) ?? (await visitor.ask("login", ACCOUNT)))
          ?.token ?? "";
    else await random.pick([signIn, act])();
  }
}
