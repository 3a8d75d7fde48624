// A team that runs the README's two commands on machines of their own, with certificates by ACME.
import type { Browser } from "playwright-core";
import { expect, type TestContext } from "vitest";
import { Machines } from "../../harness/machines.ts";
import { printed } from "../../harness/pages.ts";
import { DIRECTORY, DOMAIN, SmallInternet, whyNoInternet } from "../../harness/small-internet.ts";
import { CHROMIUM, PATIENCE_MS, Person } from "../chromium.ts";
import { say } from "../steps/composer.ts";
import { bodies, delivered } from "../steps/messages.ts";
import { signIn } from "../steps/shell.ts";

export const ORIGIN = `https://${DOMAIN}`;
/** Each certificate is due as soon as it is there. */
const SETTINGS = `https: {acme: {directory: "${DIRECTORY}", retry: 8s, renew_before: 3650d}}`;
const [INIT = [], JOIN = []] = [
  ...printed("README.md", "On real machines").matchAll(/parley cluster ([^#\n]+)/g),
].map(([, words = ""]) => words.trim().split(" "));
/** The page has rows only for the messages that are on screen, or near it. */
const POSTS_SHOWN = 7;
/** Chromium gets past two silent addresses only when the system gives up on one. */
const TWO_SILENT_MS = 180_000;
/** Each look runs a program. */
export const SLOWLY = { interval: 500 };
export const LONG = { timeout: 1_200_000 };
export const PAIRS_OF_FIVE = [1, 2, 3, 4].flatMap((x) =>
  [2, 3, 4, 5].filter((y) => y > x).map((y) => [x, y]),
);

type Fault = "killed" | "unplugged";

export function until(condition: () => Promise<boolean>, message: string): Promise<void> {
  return expect.poll(condition, { ...SLOWLY, timeout: 100_000, message }).toBe(true);
}

export class Team {
  readonly net: SmallInternet;
  /** The machines that the name leads to. */
  data: number[] = [];
  #browser!: Browser;
  #ann!: Person;
  #webhook = "";
  #posts: string[] = [];

  private constructor(net: SmallInternet) {
    this.net = net;
  }

  static async on(numbers: readonly number[], context: TestContext): Promise<Team> {
    const why = CHROMIUM === undefined ? "it needs Chromium" : await whyNoInternet();
    context.skip(why !== undefined, why);
    const team = new Team(await SmallInternet.make(numbers));
    context.onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail")
        for (const server of team.net.servers.values()) console.error(server.log.slice(-4_000));
      await team.#browser?.close();
      await team.net.destroy();
    });
    await team.net.openAuthority();
    return team;
  }

  /** Ready to chat. The last two machines join with `flags`. */
  static async ofFive(context: TestContext, ...flags: string[]): Promise<Team> {
    const team = await Team.on([1, 2, 3, 4, 5], context);
    await team.point([1]);
    const said = await team.init();
    for (const n of [2, 3]) await team.join(n, 1);
    await team.join(4, 2, ...flags);
    expect(await team.join(5, 3, ...flags)).toContain("Any 2 machines may fail");
    await team.setUp(said);
    return team;
  }

  init(): Promise<string> {
    return this.net.server(1).setUp(...INIT, "--settings", this.net.save("s.yaml", SETTINGS));
  }

  async join(n: number, by: number, ...more: string[]): Promise<string> {
    const token = await this.net.server(by).token();
    const words = JOIN.map((word) => word.replace("TOKEN", token));
    const said = await this.net.server(n).setUp(...words, ...more);
    if (more.length === 0) await this.point([...this.data, n]);
    return said;
  }

  point(numbers: number[]): Promise<void> {
    this.data = numbers;
    return this.net.point(DOMAIN, numbers);
  }

  async status(at: number): Promise<string> {
    return (await this.net.server(at).ask("status")).output;
  }

  /** Of the trusted certificate that a machine shows for a name. */
  async serial(n: number, name = DOMAIN): Promise<string | undefined> {
    const via = ["--resolve", `${name}:443:${Machines.address(n)}`, "-m", "10"];
    const { stdout } = await this.net.curl(...via, "-w", "%{certs}", `https://${name}/healthz`);
    return /^Serial Number:(.+)/m.exec(stdout)?.[1];
  }

  async untilTrusted(): Promise<void> {
    for (const n of this.data)
      for (const name of [DOMAIN, `n${n}.${DOMAIN}`])
        await until(async () => (await this.serial(n, name)) !== undefined, `${name} at ${n}`);
  }

  /** By the link that `init` has printed. The command is told nothing but the name. */
  async setUp(said: string): Promise<void> {
    await this.untilTrusted();
    this.#browser = await this.net.launch(CHROMIUM ?? "");
    const link = /https:\S+#setup=\S+/.exec(said)?.[0] ?? said;
    this.#ann = await Person.arrive(this.#browser, "ann", link, { reducedMotion: "reduce" });
    await this.#ann.setUpTeam();
    await this.#ann.createRoom("alerts");
    const login = ["--server", DOMAIN, "--username", "ann", "--password", "a long password"];
    expect(await this.net.parley("login", ...login)).toMatchObject({ code: 0 });
    const { output } = await this.net.parley("bot", "add-webhook", "alerts", "Build server");
    this.#webhook = /https:\S+/.exec(output)?.[0] ?? output;
    expect(this.#webhook).toContain(`${ORIGIN}/hooks/`);
  }

  async survives(fault: Fault, down: readonly number[]): Promise<void> {
    const running = this.data.filter((n) => !down.includes(n));
    // They come first in the DNS, which is the worst case.
    await this.point([...this.data.filter((n) => down.includes(n)), ...running]);
    for (const n of down)
      await (fault === "killed" ? this.net.server(n).kill() : this.net.machines.cable(n, "down"));
    const areTwoSilent = fault === "unplugged" && this.data.length - running.length > 1;
    await this.works(`${down.join(" and ")} ${fault}`, areTwoSilent ? TWO_SILENT_MS : PATIENCE_MS);
    // A DNS server rotates the addresses, so the authority gets a running machine sooner or later.
    await this.renews([...running, ...this.data.filter((n) => down.includes(n))], running);
    for (const n of down)
      await (fault === "killed" ? this.net.server(n).restart() : this.net.machines.cable(n, "up"));
    await this.untilWell(running[0] ?? 0);
    const { output } = await this.net.parley("history", "alerts", "--limit", "100");
    expect(output.match(/Built \d+ times/g), output).toEqual(this.#posts);
  }

  async works(when: string, visitMs: number): Promise<void> {
    const { page } = this.#ann;
    const text = `Built ${this.#posts.length + 1} times`;
    await say(page, `${this.#posts.length}: still here with ${when}`);
    await delivered(page, `${this.#posts.length}: still here with ${when}`);
    const retrying = ["--connect-timeout", "10", "--retry", "9", "--retry-all-errors", "-f"];
    const post = ["-H", `Idempotency-Key: ${text}`, "-d", JSON.stringify({ text }), this.#webhook];
    const visitor = await Person.arrive(this.#browser, "ann", "about:blank", {
      serviceWorkers: "block",
    });
    const [posted] = await Promise.all([
      this.net.curl(...retrying, ...post),
      visitor.page.goto(ORIGIN, { timeout: visitMs }),
    ]);
    expect(posted).toEqual({ code: 0, stdout: "ok" });
    await signIn(visitor.page, "ann");
    await visitor.page.locator(".shell").waitFor();
    await visitor.context.close();
    this.#posts.push(text);
    const shown = async () => (await bodies(page)).filter((body) => body.startsWith("Built"));
    await expect
      .poll(async () => (await shown()).slice(-POSTS_SHOWN))
      .toEqual(this.#posts.slice(-POSTS_SHOWN));
  }

  async renews(order: number[], running: readonly number[]): Promise<void> {
    const before = await Promise.all(running.map((n) => this.serial(n)));
    expect(before).not.toContain(undefined);
    await this.point(order);
    // The failures since the fault have made the pause long.
    await this.net.server(running[0] ?? 0).ask("order-certificates", "--wait", "1");
    for (const n of running) {
      const isNew = async () => ![undefined, ...before].includes(await this.serial(n));
      await until(isNew, `a new certificate at ${n}`);
    }
  }

  async untilWell(at: number): Promise<void> {
    const isWell = (member: { healthy: boolean; ready: boolean }) => member.healthy && member.ready;
    await until(async () => {
      const { code, stdout } = await this.net.server(at).ask("status", "--json");
      return code === 0 && JSON.parse(stdout).members.every(isWell);
    }, "all members");
  }
}
