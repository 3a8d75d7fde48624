// Provokes the refusals that the permission fixture can't, for tests/contract/errors.long.test.ts.
import { LIMITS, type OperationName, type RequestOf } from "@parley/protocol";
import { World, type WorldOptions } from "./server-world.ts";

/** Waits for a call, and records the reason for which it fails. */
export type Note = (name: OperationName, call: Promise<unknown>) => Promise<void>;

interface Recorder {
  readonly note: Note;
  smallWorld(options?: WorldOptions): ReturnType<typeof smallWorld>;
}

/** By a description of what is unusual in each. */
export type Situations = Readonly<Record<string, (recorder: Recorder) => Promise<void>>>;

/** Makes every limit on a count zero while `run` lasts. */
export async function withLimitsReached(run: () => Promise<unknown>): Promise<void> {
  const before = { ...LIMITS };
  const counts = Object.keys(LIMITS).filter((name) =>
    /(Per(Account|Room|Message)|customEmoji)Max$/.test(name),
  );
  Object.assign(LIMITS, Object.fromEntries(counts.map((name) => [name, 0])));
  await run().finally(() => Object.assign(LIMITS, before));
}

/**
 * Root owns the instance and a room with one message. Ann is no member of it. Calls by `asRoot` and
 * `asAnn` must succeed. Those by `root` and `ann` may fail, and their reasons are noted.
 */
export async function smallWorld(note: Note, options: WorldOptions = {}) {
  const world = await World.upgraded(options);
  const root = await world.register("root");
  const ann = await world.register("ann");
  const by =
    ({ token }: { token: string }) =>
    <N extends OperationName>(name: N, request: Partial<RequestOf<N>>) =>
      world.call(name, request, token);
  const tries =
    (who: { token: string }) =>
    <N extends OperationName>(name: N, request: Partial<RequestOf<N>>) =>
      note(name, by(who)(name, request));
  const { room } = await by(root)("createRoom", { name: "Square", visibility: 1 });
  const roomId = room?.id ?? 0;
  await by(root)("send", { roomId, body: "hello", clientMessageId: "1" });
  return {
    world,
    roomId,
    annToken: ann.token,
    by,
    tries,
    asRoot: by(root),
    asAnn: by(ann),
    root: tries(root),
    ann: tries(ann),
  };
}
