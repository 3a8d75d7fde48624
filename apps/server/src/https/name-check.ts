// Before an order, the leader asks each address of the name who it is. The authority may pick any
// of them, and counts each failure against the name.
import { lookup } from "node:dns/promises";
import { askServerIdentity, type ServerIdentity } from "@parley/platform/server-identity";

const ASK_MS_MAX = 2_000;
const ADDRESSES_MAX = 32;

/** Why an order is likely to fail. */
export interface Obstacle {
  /** Behind NAT, a cluster may reach none of its public addresses, though the authority does. */
  readonly kind: "certain" | "none reachable" | "some wrong";
  readonly problem: string;
}

export type Answer = ServerIdentity & { readonly address: string };

export async function askAddresses(name: string, port: number): Promise<Answer[]> {
  const found = await lookup(name, { all: true }).catch(() => []);
  const addresses = found.map(({ address }) => address).toSorted();
  const answers = addresses.slice(0, ADDRESSES_MAX).map(async (address) => {
    const target = { protocol: "http", address, port, name } as const;
    return { ...(await askServerIdentity(target, ASK_MS_MAX)), address };
  });
  return await Promise.all(answers);
}

export function findObstacle(
  name: string,
  answers: readonly Answer[],
  clusterId: string,
): Obstacle | undefined {
  if (answers.length === 0)
    return { kind: "certain", problem: `${name} has no address. Add its DNS record.` };
  const wrong = answers.filter((one) => one.kind !== "server" || one.clusterId !== clusterId);
  const [first] = wrong;
  if (first === undefined) return undefined;
  const problem = `${name} leads to ${first.address}, ${describeWrong(first)}`;
  const areAll = (kind: Answer["kind"]) =>
    wrong.filter((one) => one.kind === kind).length === answers.length;
  if (areAll("server")) return { kind: "certain", problem };
  return { kind: areAll("unreachable") ? "none reachable" : "some wrong", problem };
}

function describeWrong(answer: Answer): string {
  switch (answer.kind) {
    case "server":
      return "a server of another cluster. Remove that DNS record.";
    case "unknown":
      return `which does not answer as this cluster (HTTP ${answer.status}). Let that machine join, or correct its DNS record.`;
    case "unreachable":
      return `which the leader can't reach (${answer.code}). Let that machine join, start it, open its port 80, or remove its DNS record.`;
  }
}
