// Where the processor time of one message goes, worked out from the samples of sends.ts.
import { total } from "../cpu.ts";
import type { Throughput } from "../load.ts";
import { NODES } from "../servers.ts";
import { medianOf, roughly, table } from "../stats.ts";

/** Its `cpu` has the client first, then the servers. */
export interface Sample extends Throughput {
  readonly writers: number;
  /** The leader's place among the servers. */
  readonly leaderAt: number | undefined;
}

const SHARES = {
  client: "the client",
  leader: "the leader's loop",
  follower: "a follower's loop, each of two",
  chat: "the chat thread, each of three",
  rest: "log writes, garbage collection and the rest, each of three",
  all: "all processes",
} as const;

type Share = keyof typeof SHARES;

/** The shares side by side, and the rate at which the busiest thread would fill a core. */
export function threadsTable(shared: readonly Sample[], sdk: readonly Sample[]): string {
  const rows = Object.entries(SHARES).map(([share, name]) => [
    name,
    ...[shared, sdk].map((samples) => us(samples, share as Share).toFixed(1)),
  ]);
  const ceilings = [shared, sdk].map((samples) => {
    const busiestUs = Math.max(us(samples, "leader"), us(samples, "follower"), us(samples, "chat"));
    return `**${roughly(1e6 / busiestUs)}**`;
  });
  rows.push(["**sends a second with one node a machine, estimated**", ...ceilings]);
  return table(["µs a message", "shared", "sdk"], rows);
}

function us(samples: readonly Sample[], share: Share): number {
  return medianOf(samples, (sample) => sharesOf(sample)[share] / sample.perSecond);
}

function sharesOf({ cpu, leaderAt = -1 }: Sample): Record<Share, number> {
  const [client, ...nodes] = cpu;
  const leader = nodes[leaderAt];
  if (client === undefined || leader === undefined) throw new Error("the cluster had no leader");
  return {
    client: client.all,
    leader: leader.loop,
    follower: (total(nodes, "loop") - leader.loop) / (NODES - 1),
    chat: total(nodes, "chat") / NODES,
    rest: (total(nodes, "all") - total(nodes, "loop") - total(nodes, "chat")) / NODES,
    all: total(cpu, "all"),
  };
}
