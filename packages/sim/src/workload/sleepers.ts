// People whose chat is closed, so that they rely on pushes. Again and again each one signs in on a
// device and subscribes it. A caller writes them a few direct messages, which they never read.
// Then the sign-in ends, often while pushes are still on their way.
import { messageOf, PushSubscription } from "@parley/protocol";
import type { Prng } from "../world/prng.ts";
import type { Visitor } from "./visitor.ts";

const SLEEPERS = 3;
/** Well below what fills a device's lane, or stops its pushes. */
const MESSAGES_MAX = 8;
const PASSWORD = "the password of a sleeper";

interface Account {
  readonly id: number;
  readonly username: string;
  readonly token: string;
}

export class Sleepers {
  readonly #parts: SleepersParts;

  constructor(parts: SleepersParts) {
    this.#parts = parts;
  }

  /** They live until the visitor is stopped. */
  async start(): Promise<void> {
    const caller = await this.#register("caller");
    if (caller === undefined) return;
    const names = Array.from({ length: SLEEPERS }, (_, at) => `sleeper-${at + 1}`);
    await Promise.all(names.map((name) => this.#live(name, caller)));
  }

  async #live(username: string, caller: Account): Promise<void> {
    const { visitor, sleeperByRoom } = this.#parts;
    const sleeper = await this.#register(username);
    const opened = await this.#insist(() => visitor.ask("openDirect", { username }, caller.token));
    if (sleeper === undefined || opened?.room === undefined) return;
    sleeperByRoom.set(opened.room.id, sleeper.id);
    while (!visitor.isStopped) await this.#useDevice(sleeper, caller, opened.room.id);
  }

  async #useDevice(sleeper: Account, caller: Account, roomId: number): Promise<void> {
    const { visitor, random, gapUsMean } = this.#parts;
    const { username } = sleeper;
    const signIn = () => visitor.ask("login", { username, password: PASSWORD });
    await visitor.pause(random.exponential(gapUsMean));
    const device = await signIn();
    if (device === undefined || !(await this.#subscribe(sleeper, device.token))) return;
    for (let left = random.between(1, MESSAGES_MAX); left > 0; left -= 1) {
      await visitor.send(caller, roomId, "wake up");
      await visitor.pause(random.exponential(gapUsMean / 10));
    }
    await visitor.pause(random.exponential(gapUsMean));
    if (random.chance(0.3)) await visitor.ask("logout", {}, device.token);
    else {
      // This ends the device's sign-in unasked, so it is owed a last push.
      const other = await signIn();
      const passwords = { password: PASSWORD, newPassword: PASSWORD };
      if (other !== undefined) await visitor.ask("changePassword", passwords, other.token);
    }
    await visitor.send(caller, roomId, "too late");
  }

  /** The address is always the same, so the subscription replaces any that is left. */
  async #subscribe({ id }: Account, token: string): Promise<boolean> {
    const { visitor } = this.#parts;
    const subscription = messageOf(PushSubscription, {
      endpoint: `https://push-${id % 2}.invalid/${id}`,
      p256dh: new Uint8Array(65),
      auth: new Uint8Array(16),
    });
    // Both are refused until the state's version knows push.
    if ((await visitor.ask("createPushKey", {}, token)) === undefined) return false;
    return (await visitor.ask("setPush", { subscription }, token)) !== undefined;
  }

  /** Waits while registration is closed. */
  async #register(username: string): Promise<Account | undefined> {
    const { visitor, mayRegister } = this.#parts;
    const fields = { username, password: PASSWORD };
    const made = await this.#insist(async () => {
      if (!mayRegister()) return undefined;
      // The answer to an earlier registration may have been lost.
      return (await visitor.ask("register", fields)) ?? (await visitor.ask("login", fields));
    });
    return made?.account && { id: made.account.id, username, token: made.token };
  }

  async #insist<T>(ask: () => Promise<T | undefined>): Promise<T | undefined> {
    const { visitor, gapUsMean } = this.#parts;
    while (!visitor.isStopped) {
      const answer = await ask();
      if (answer !== undefined) return answer;
      await visitor.pause(gapUsMean / 4);
    }
    return undefined;
  }
}

export interface SleepersParts {
  readonly visitor: Visitor;
  readonly random: Prng;
  /** Between two uses of a device. */
  readonly gapUsMean: number;
  /** For the checker. */
  readonly sleeperByRoom: Map<number, number>;
  /** Whoever came first would own the instance. */
  mayRegister(): boolean;
}
