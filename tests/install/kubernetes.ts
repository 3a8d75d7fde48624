// The manifests against Kubernetes' schemas, and through what Kubernetes does to pods.
import type { Event, Message } from "@parley/protocol";
import { expect, onTestFinished, test } from "vitest";
import { Asked } from "../harness/machines.ts";
import { type Acknowledged, checkHistory, checkSubscription } from "../harness/oracle.ts";
import { until } from "../harness/until.ts";
import { Kubelet, MANIFESTS, SET } from "./support/kubelet.ts";
import { buildImage, openLab } from "./support/podman.ts";
import { printed, quoted, ROOT, type Shell } from "./support/shell.ts";

const PAGE = "docs/operating/containers.md";
const IDS = [1, 2, 3];
const ADDRESSES = IDS.map((id) => `parley-${id}.parley:7400`);

/** People who keep writing, and find the pods by name. */
async function gather(shell: Shell, setupToken: string): Promise<Asked> {
  const script = `mount --bind hosts /etc/hosts
    exec timeout 600 "${process.execPath}" "${ROOT}tests/harness/crowd-process.ts"`;
  const child = shell.spawn(`exec unshare --mount sh -ec ${quoted(script)}`);
  onTestFinished(() => void child.kill());
  const crowd = new Asked(child);
  const tls = { ca: await shell.run("cat certs/ca.crt") };
  const options = { servers: ADDRESSES, writers: 1, subscribers: 1, rooms: 1, tls, setupToken };
  await crowd.ask({ do: "gather", options });
  return crowd;
}

async function expectNothingLost(crowd: Asked): Promise<void> {
  type Outcome = { acknowledged: Acknowledged[]; events: [Event[]]; errors: string[] };
  type History = { address: string; roomId: number; messages: Message[] };
  const { acknowledged, events, errors } = await crowd.ask<Outcome>({ do: "finish" });
  expect(errors).toEqual([]);
  const breaches = async () =>
    (await crowd.ask<History[]>({ do: "read", addresses: ADDRESSES })).map(
      ({ address, roomId, messages }) => [
        ...checkHistory(messages, acknowledged, address),
        ...checkSubscription(events[0], messages, roomId, "the subscriber"),
      ],
    );
  await expect.poll(breaches).toEqual([[], [], []]);
}

function manifestTests(): void {
  test.for(MANIFESTS)("$kind $metadata.name follows its schema", async (manifest) => {
    const { apiVersion, kind } = manifest;
    const { [kind]: Model } = await import(
      /* @vite-ignore */ `kubernetes-models/${apiVersion}/${kind}`
    );
    new Model(manifest).validate();
    expect(() => new Model({ ...manifest, metadata: { name: 1 } }).validate()).toThrow();
  });

  test("every selector finds the pods, and their names resolve before they are ready", () => {
    for (const { spec } of MANIFESTS.filter((one) => one.spec)) {
      expect(spec.selector.matchLabels ?? spec.selector).toEqual(SET.template.metadata?.labels);
    }
    expect(MANIFESTS.find((one) => one.spec?.clusterIP === "None")).toMatchObject({
      metadata: { name: SET.serviceName },
      spec: { publishNotReadyAddresses: true },
    });
  });
}

export function kubernetesTests(): void {
  manifestTests();

  test("the cluster forms, moves, grows and shrinks while people write", async (context) => {
    const lab = await openLab(context, "kubernetes", [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
    await buildImage(lab.shell);
    const kubelet = new Kubelet(lab);
    const crowd = await gather(lab.shell, await kubelet.follow(printed(PAGE, "Kubernetes")));
    const progress = () => crowd.ask({ do: "progress", count: 20 });
    const status = async () =>
      JSON.parse(await kubelet.follow("kubectl exec parley-1 -- parley status --json"));
    const expectVoters = async (ids: readonly number[]) => {
      await kubelet.allReady();
      const voters = ids.map((id) => ({ id, role: "MEMBER_ROLE_VOTER", healthy: true }));
      await expect.poll(status, { timeout: 60_000 }).toMatchObject({ members: voters });
      await progress();
    };
    const move = async (id: number) => {
      await kubelet.create(id);
      await until(() => kubelet.passes(id, "startupProbe"), `parley-${id} to start`);
      kubelet.publish();
    };
    await expectVoters(IDS);

    // The leader's host is drained.
    const leader = (await status()).leader_id;
    await kubelet.evict(leader);
    await progress();
    await move(leader);
    await expectVoters(IDS);

    await kubelet.cable(2, "down");
    expect(await kubelet.supervise(2)).toBe("restarted");
    await kubelet.cable(2, "up");
    await expectVoters(IDS);

    // P6: without a majority, a node is neither killed nor taken out of the service.
    await Promise.all([kubelet.evict(2), kubelet.evict(3)]);
    await until(async () => !(await status()).has_quorum, "the majority to be missed");
    expect(await kubelet.supervise(1)).toBe("alive");
    expect(await kubelet.passes(1, "readinessProbe")).toBe(true);

    // All start in order, at new addresses. The first must wait, and is left alone meanwhile.
    await kubelet.evict(1);
    await move(1);
    expect(await kubelet.supervise(1)).toBe("alive");
    expect(await kubelet.passes(1, "readinessProbe")).toBe(false);
    for (const id of [2, 3]) await move(id);
    await expectVoters(IDS);

    await kubelet.follow(printed(PAGE, "Grow"));
    await expectVoters([...IDS, 4]);
    await kubelet.follow(printed(PAGE, "Shrink"));
    await expectVoters(IDS);
    await expectNothingLost(crowd);

    // All volumes are lost. The backup lies beside the configuration, where every pod sees it.
    const before = await status();
    await lab.shell.run("umask 22; podman exec parley-1 parley backup - > parley/chat.backup");
    await Promise.all(IDS.map((id) => kubelet.evict(id)));
    await lab.shell.run("rm -r data-parley-?");
    for (const id of IDS) await kubelet.create(id, ["RESTORE=/etc/parley/config/chat.backup"]);
    kubelet.publish();
    await kubelet.allReady();
    const after = await status();
    expect(after.cluster_id).not.toBe(before.cluster_id);
    expect(after.members[0].applied_index).toBeGreaterThanOrEqual(before.members[0].applied_index);
  });
}
