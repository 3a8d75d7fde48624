// Who leads. Every session is told that before it signs in, so asking needs no operator.
import { setTimeout as delay } from "node:timers/promises";
import { type NodeAddress, ParleyError, StatusCode } from "@parley/protocol";
import { withGuest } from "../connect/connection.ts";
import type { CommonFlags } from "../connect/options.ts";

const PAUSE_MS = 100;

/** What a status and a session's view have in common. */
interface Leadership {
  readonly leaderId: number;
  readonly term: number;
  readonly hasQuorum: boolean;
}

/** Asks until there is a leader with a majority. */
export async function awaitLeader<T extends Leadership>(
  ask: () => Promise<T> | T | undefined,
  timeoutMs: number,
): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  for (; ; await delay(PAUSE_MS)) {
    const answer = await ask();
    if (answer?.hasQuorum && answer.leaderId !== 0) return answer;
    if (performance.now() >= deadline) {
      throw new ParleyError("NO_QUORUM", "There is no leader: too many servers are down.");
    }
  }
}

/** For `catch`: if the status is for operators only, asks as anybody can. */
export function orAsGuest(flags: CommonFlags) {
  return (cause: unknown): Promise<Leadership & { readonly members: readonly NodeAddress[] }> => {
    const code = cause instanceof ParleyError ? cause.code : undefined;
    if (code !== StatusCode.UNAUTHENTICATED && code !== StatusCode.PERMISSION_DENIED) throw cause;
    return withGuest(flags, async ({ client, deadlineMs }) => {
      const view = await awaitLeader(() => client.cluster, deadlineMs);
      return { ...view, members: view.nodes };
    });
  };
}
