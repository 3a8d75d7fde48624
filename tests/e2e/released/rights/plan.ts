// Turns the tables into attempts, which are plain requests that either program can be given.
import type { Release } from "../../../harness/program-before.ts";
import { type Actor, newActors } from "./actors.ts";
import { type Call, isRoute, operationsOf } from "./api.ts";
import { OUTSIDER_ATTEMPTS } from "./outsider-attempts.ts";
import { type Cast, Scene, type Table } from "./scene.ts";
import { SEATS, type SeatName } from "./seats.ts";
import { Refusal, type Team } from "./team.ts";
import { LAST_ATTEMPTS } from "./team-attempts.ts";

const AT_ONCE = 8;
const EXTRAS = 8;
/** From here an actor tries the team's tables. */
const HOME: SeatName = "in a public room";

export interface Attempt extends Call {
  readonly actor: string;
  readonly seat: SeatName;
  readonly row: string;
  /** These two are as in `Request`. */
  readonly mustShow: string | undefined;
  readonly mayFailWith: string | undefined;
}

export interface Plan {
  readonly independent: readonly Attempt[];
  readonly last: readonly Attempt[];
}

export async function inParallel<T>(
  items: readonly T[],
  work: (item: T) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  const worker = async (): Promise<void> => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
}

function ignoreRefusal(error: unknown): void {
  if (!(error instanceof Refusal)) throw error;
}

/** Has the older program make every target. */
export async function prepare(team: Team, older: Release): Promise<Plan> {
  const operations = new Set(operationsOf(older));
  const actors = await newActors(team, operations.has("CreateAssistantToken"));
  const extras = await Promise.all(Array.from({ length: EXTRAS }, () => team.newAccount()));
  const cast: Cast = { team, extras, app: await team.newBot(await team.newPerson("ADMIN")) };
  const attempts: Attempt[] = [];

  async function play(actor: Actor, seat: SeatName, table: Table): Promise<void> {
    const made: Attempt[] = [];
    await Scene.play(cast, actor, SEATS[seat], async (scene) => {
      for (const [row, requestIn] of Object.entries(table)) {
        const operation = row.replace(/:.*/, "");
        if (!operations.has(operation) && !isRoute(operation)) continue;
        const request = await Promise.resolve(requestIn(scene)).catch(ignoreRefusal);
        if (!request) continue;
        const { withToken, mustShow, mayFailWith, ...fields } = request;
        const attempt = { seat, row, operation, fields, mustShow, mayFailWith };
        for (const [name, token] of Object.entries(actor.tokens)) {
          made.push({ ...attempt, actor: name, token: withToken ?? token });
        }
      }
    });
    attempts.push(...made);
  }

  const outsiders = actors.filter(({ teamTable }) => teamTable === OUTSIDER_ATTEMPTS);
  const insiders = actors.filter((actor) => !outsiders.includes(actor));
  await inParallel(insiders, async (actor) => {
    await play(actor, HOME, actor.teamTable);
    // Not everybody can have every seat: a guest makes no room.
    for (const seat of actor.seats) await play(actor, seat, actor.roomTable).catch(ignoreRefusal);
  });
  // Last, since an outsider's code from OAuth expires after five minutes.
  for (const actor of outsiders) await play(actor, HOME, actor.teamTable);
  return {
    independent: attempts.filter(({ row }) => !(row in LAST_ATTEMPTS)),
    last: Object.keys(LAST_ATTEMPTS).flatMap((name) => attempts.filter(({ row }) => row === name)),
  };
}
