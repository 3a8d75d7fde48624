// P6 and P8: once a change of members is answered, any majority of the new voters can lead alone.
// Here all servers crash at that moment, forget what they may, and only such a majority returns.
import { STATE_VERSION } from "@parley/chat";
import type { LogWrite } from "@parley/cluster";
import {
  AddServerRequest,
  DemoteServerRequest,
  MemberRole,
  PeerFrame,
  PromoteServerRequest,
  RemoveServerRequest,
  ReplaceServerRequest,
  TransferLeadershipRequest,
} from "@parley/protocol";
import { MemoryChatDisk, MemoryLogStore } from "@parley/store/memory";
import { afterEach, expect, test } from "vitest";
import { until } from "../../../tests/harness/until.ts";
import { LocalCluster, OPERATOR_TOKEN } from "./local-cluster.ts";

const QUICK = { tickMs: 10, heartbeatTicks: 3, electionTicks: 30 };

/** As on a real disk, a commit index alone is stored only with the next write. */
class LazyLog extends MemoryLogStore {
  #newest: LogWrite["hardState"];

  override async append({ hardState, entries }: LogWrite): Promise<void> {
    const before = this.#newest;
    const now = hardState ?? before;
    this.#newest = now;
    const isNewVote = now?.term !== before?.term || now?.vote !== before?.vote;
    if (entries.length > 0 || isNewVote) await super.append({ hardState: now, entries });
  }
}

let cluster: LocalCluster;
afterEach(() => cluster.close());

function operator() {
  const deadlineMs = performance.now() + 20_000;
  return { token: OPERATOR_TOKEN, remote: "test", deadlineMs, isLocal: true };
}

const through = (id: number) => cluster.services(id).cluster;
const statusOf = (id: number) => cluster.nodes.get(id)?.replica?.status();

function rolesSeenBy(id: number): Record<number, MemberRole> {
  return Object.fromEntries(statusOf(id)?.members.map((one) => [one.id, one.role]) ?? []);
}

/** Server 1 leads, and nothing more is written. The learner has the id after the voters'. */
async function boot(voters: number, hasLearner = false): Promise<void> {
  cluster = new LocalCluster(voters, QUICK);
  for (let id = 1; id <= voters + 1; id++) {
    cluster.disks.set(id, { log: new LazyLog(), chatDisk: new MemoryChatDisk() });
  }
  await Promise.all(cluster.configured.map(({ id }) => cluster.start(id)));
  await cluster.leader();
  await through(1).transferLeadership(
    TransferLeadershipRequest.encode({ toId: 1 }).finish(),
    operator(),
  );
  if (hasLearner) {
    const id = voters + 1;
    const request = AddServerRequest.encode({ id, address: cluster.addressOf(id), learner: true });
    await Promise.all([cluster.start(id, [1]), through(1).addServer(request.finish(), operator())]);
  }
  const isUpgraded = (id: number) => statusOf(id)?.stateVersion === STATE_VERSION;
  await until(() => [...cluster.nodes.keys()].every(isUpgraded), "the last entry");
}

const remove = (id: number) =>
  through(1).removeServer(RemoveServerRequest.encode({ id, force: false }).finish(), operator());
const demote = (id: number) =>
  through(1).demoteServer(DemoteServerRequest.encode({ id, force: false }).finish(), operator());
const promote = (id: number) =>
  through(1).promoteServer(PromoteServerRequest.encode({ id }).finish(), operator());
const replace = (oldId: number, newId: number) =>
  through(1).replaceServer(
    ReplaceServerRequest.encode({ oldId, newId, force: false }).finish(),
    operator(),
  );

async function expectLeaderAmong(survivors: readonly number[], founders: number): Promise<void> {
  await Promise.all([...cluster.nodes.keys()].map((id) => cluster.kill(id)));
  for (const [id, { log }] of cluster.disks) {
    cluster.disks.set(id, { log, chatDisk: new MemoryChatDisk() });
  }
  await Promise.all(survivors.map((id) => cluster.start(id, id > founders ? [1] : [])));
  const leads = (id: number) => statusOf(id)?.leaderId === id;
  await until(() => survivors.some(leads), "a leader", 8_000);
  expect(cluster.fatal).toEqual([]);
}

test("the last voter leads again, though the other is gone for good", async () => {
  await boot(2);
  await remove(2);
  await expectLeaderAmong([1], 2);
});

const CHANGES = [
  { what: "demoting one of two", voters: 2, change: () => demote(2), survivors: [1] },
  { what: "removing the leader of two", voters: 2, change: () => remove(1), survivors: [2] },
  { what: "removing one of three", voters: 3, change: () => remove(3), survivors: [1, 2] },
  { what: "removing one of four", voters: 4, change: () => remove(4), survivors: [2, 3] },
  { what: "promoting a third", voters: 2, change: () => promote(3), survivors: [2, 3] },
  { what: "replacing one of three", voters: 3, change: () => replace(3, 4), survivors: [2, 4] },
];

test.for(CHANGES)("a bare majority leads after $what", async (one) => {
  const { voters, change, survivors } = one;
  await boot(voters, Math.max(...survivors) > voters);
  // It is refused until the leader has heard how far the others are.
  await expect.poll(change, { timeout: 8_000 }).toBeDefined();
  await expectLeaderAmong(survivors, voters);
});

test("the next leader completes a removal that nobody asks for any more", async () => {
  await boot(4);
  const first = Math.max(...(statusOf(1)?.members ?? []).map((one) => one.commitIndex)) + 1;
  cluster.network.tamper = (_, bytes) => {
    const frame = PeerFrame.decode(bytes);
    const messages = frame.messages.filter(({ entries }) =>
      entries.every(({ index }) => index <= first),
    );
    return PeerFrame.encode({ ...frame, messages }).finish();
  };
  const removal = remove(4).catch(() => "unanswered");
  await until(() => rolesSeenBy(2)[4] === MemberRole.MEMBER_ROLE_LEARNER, "the first entry", 8_000);
  expect(statusOf(4)?.removed).toBe(false);
  await cluster.kill(1);
  cluster.network.tamper = undefined;
  await until(() => statusOf(4)?.removed === true, "the second entry", 8_000);
  expect(await removal).toBe("unanswered");
});
