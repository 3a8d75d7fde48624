// Which members call a server at its new address. One may first have called the old address, which
// it gives up when this server's link to it opens. So only what it sends after that counts.
import type { Member, StatusResponse } from "@parley/protocol";

/** For so long, a frame that was sent to the old address may be on its way. */
const IN_FLIGHT_MS = 500;

export class Callers {
  readonly #linkedAtMs = new Map<number, number>();

  /** Takes the server's statuses in order. Returns the members that have not called it. */
  missingIn({ members, nodeId }: StatusResponse, nowMs: number): Member[] {
    for (const { id, healthy } of members) {
      if (!healthy) this.#linkedAtMs.delete(id);
      else if (!this.#linkedAtMs.has(id)) this.#linkedAtMs.set(id, nowMs);
    }
    const hasCalled = ({ id, lastContactMs }: Member) =>
      nowMs - lastContactMs > (this.#linkedAtMs.get(id) ?? nowMs) + IN_FLIGHT_MS;
    return members.filter((one) => one.id !== nodeId && !hasCalled(one));
  }
}

/** Those that some member hears from, or that answer at their own address. */
export async function runningAmong(
  members: readonly Member[],
  answersAt: (address: string) => Promise<boolean>,
): Promise<Member[]> {
  const areRunning = await Promise.all(
    members.map((one) => one.healthy || one.brokenLinkIds.length > 0 || answersAt(one.address)),
  );
  return members.filter((_, at) => areRunning[at]);
}
