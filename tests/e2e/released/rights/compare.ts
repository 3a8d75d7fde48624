// Sets a team up with an older program, and makes the same attempts before and after an upgrade.
import { once } from "node:events";
import { cpSync, renameSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { SMTPServer } from "smtp-server";
import type { Release } from "../../../harness/program-before.ts";
import { LoneServer } from "../lone-server.ts";
import { ALLOWED, Api } from "./api.ts";
import { type Attempt, inParallel, type Plan, prepare } from "./plan.ts";
import { Team } from "./team.ts";

export interface Loss extends Attempt {
  /** How the newer program refuses. */
  readonly outcome: string;
}

export interface Comparison {
  readonly attempts: readonly Attempt[];
  /** By the older program. Only these can be judged. */
  readonly allowed: readonly Attempt[];
  /** How the older program refuses the others. */
  readonly refusedBefore: ReadonlyMap<Attempt, string>;
  readonly losses: readonly Loss[];
}

/** An app and a mail server that accept everything. */
async function startNeighbours(stack: AsyncDisposableStack): Promise<[app: number, mail: number]> {
  const app = createServer(async (request, response) => {
    response.end(/"challenge":"(.*?)"/.exec(await text(request))?.[1]);
  });
  const mail = new SMTPServer({
    authOptional: true,
    disabledCommands: ["STARTTLS"],
    disableReverseLookup: true,
    closeTimeout: 1,
    onData: (stream, _, done) => stream.resume().once("end", done),
  }).on("error", () => {});
  stack.use(app);
  stack.defer(() => mail.close());
  await once(app.listen(0, "127.0.0.1"), "listening");
  await once(mail.listen(0, "127.0.0.1"), "listening");
  return [(app.address() as AddressInfo).port, (mail.server.address() as AddressInfo).port];
}

async function refusalsOf(server: LoneServer, plan: Plan): Promise<Map<Attempt, string>> {
  using api = new Api(server);
  const refusals = new Map<Attempt, string>();
  const make = async (attempt: Attempt): Promise<void> => {
    const { outcome, body } = await api.answer(attempt);
    if (outcome === attempt.mayFailWith) return;
    if (outcome !== ALLOWED) refusals.set(attempt, outcome);
    else if (!body.includes(attempt.mustShow ?? "")) refusals.set(attempt, "left out");
  };
  await inParallel(plan.independent, make);
  for (const attempt of plan.last) await make(attempt);
  return refusals;
}

/** `newer` is today's program, unless it is given. */
export async function compare(older: Release, newer?: Release): Promise<Comparison> {
  await using stack = new AsyncDisposableStack();
  const [appPort, mailPort] = await startNeighbours(stack);
  const server = stack.use(await LoneServer.create());
  const data = join(server.dir, "data");
  const copy = join(server.dir, "copy");
  server.configure(
    `mail: {host: 127.0.0.1, port: ${mailPort}, from: chat@example.org}`,
    "apps: {allow_networks: [127.0.0.1]}",
  );
  await server.start(older);
  const team = await Team.found(stack.use(new Api(server)), `http://127.0.0.1:${appPort}/`);
  const plan = await prepare(team, older);
  await server.stop();
  cpSync(data, copy, { recursive: true });

  await server.start(older);
  const refusedBefore = await refusalsOf(server, plan);
  await server.kill();
  rmSync(data, { recursive: true });
  renameSync(copy, data);

  await server.start(newer);
  const wasAllowed = (attempt: Attempt): boolean => !refusedBefore.has(attempt);
  // The reverse order shows an attempt that needs, or is spoilt by, another.
  const independent = plan.independent.filter(wasAllowed).reverse();
  const refused = await refusalsOf(server, { independent, last: plan.last.filter(wasAllowed) });
  const attempts = [...plan.independent, ...plan.last];
  const losses = [...refused].map(([attempt, outcome]) => ({ ...attempt, outcome }));
  return { attempts, allowed: attempts.filter(wasAllowed), refusedBefore, losses };
}
