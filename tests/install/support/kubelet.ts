// Plays the kubelet for a real control plane. A pod is the real image, run as its spec says, in a
// new network namespace. A shared hosts file stands in for the headless services' DNS.
import { chmodSync, chownSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { IContainer } from "kubernetes-models/v1/Container";
import type { IPod } from "kubernetes-models/v1/Pod";
import type { IVolume } from "kubernetes-models/v1/Volume";
import { assert, expect, onTestFinished } from "vitest";
import { Machines } from "../../harness/machines.ts";
import { until } from "../../harness/until.ts";
import { API_CERTIFICATE, API_HOST, API_PORT, type Api } from "./control-plane.ts";
import { IMAGE, type Lab } from "./podman.ts";
import { quoted } from "./shell.ts";

const LOOK_MS = 300;

function defined<T>(value: T | undefined): T {
  assert(value !== undefined);
  return value;
}

type Probe = "startupProbe" | "livenessProbe" | "readinessProbe";
type Files = Readonly<Record<string, string | Buffer>>;
interface Stored {
  readonly metadata: { readonly uid: string };
  readonly data?: Record<string, string>;
}

interface Running {
  readonly pod: IPod;
  /** None is used twice. */
  readonly machine: number;
  isKilled?: boolean;
}

export class Kubelet {
  /** Those whose server runs, by name. */
  readonly running = new Map<string, Running>();
  /** These pods find no host, until they are taken off the list. */
  readonly held = new Set<string>();
  /** What each pod's init container said last. */
  readonly initLogs = new Map<string, string>();
  /** Called when a pod's server has ended, and before Kubernetes hears of it. */
  onStopped = async (_name: string): Promise<void> => {};
  readonly #lab: Lab;
  readonly #api: Api;
  /** The pods that are not being deleted, by uid. */
  #wanted = new Set<string>();
  readonly #dns = new Map<string, string>();
  #machinesUsed = 0;
  #failure: unknown;
  #isOver = false;

  constructor(lab: Lab, api: Api) {
    this.#lab = lab;
    this.#api = api;
    this.#publish();
    onTestFinished(() => {
      this.#isOver = true;
    });
    this.#watch().catch(this.#fail);
  }

  /** Runs commands as in the docs. Only `kubectl exec` is played. */
  follow(script: string): Promise<string> {
    const kubectl = `kubectl() {
      if [ $1 = exec ]; then podman exec $2 "\${@:4}"; else timeout 200 kubectl "$@"; fi
    }`;
    return this.#lab.shell.run(`${kubectl}\n${script}`).finally(() => this.#check());
  }

  /** Also ends the wait if a pod has failed. */
  until(condition: () => boolean | Promise<boolean>, what: string): Promise<void> {
    return until(() => this.#check() ?? condition(), what);
  }

  #check(): undefined {
    if (this.#failure !== undefined) throw this.#failure;
  }

  readonly #fail = (cause: unknown): void => {
    if (this.#isOver) return;
    console.error(cause);
    this.#failure ??= cause;
  };

  async #watch(): Promise<void> {
    for (; !this.#isOver; await pause(LOOK_MS)) {
      const { items } = defined(await this.#api<{ items: IPod[] }>("GET", "pods"));
      const pods = items.filter(({ metadata }) => !metadata?.deletionTimestamp);
      const before = this.#wanted;
      this.#wanted = new Set(pods.map(uidOf));
      for (const pod of pods) if (!before.has(uidOf(pod))) this.#live(pod).catch(this.#fail);
    }
  }

  /** One pod, from its creation to its end. */
  async #live(pod: IPod): Promise<void> {
    const { shell, machines } = this.#lab;
    const [name, spec] = [nameOf(pod), defined(pod.spec)];
    const whileWanted = async (isWaiting: () => boolean | Promise<boolean>) => {
      const isWanted = () => this.#wanted.has(uidOf(pod)) && !this.#isOver;
      while (isWanted() && (await isWaiting())) await pause(LOOK_MS);
      return isWanted();
    };
    if (!(await whileWanted(() => this.held.has(name)))) return;
    // Only a pod with a host gets a grace period.
    const binding = { metadata: { name }, target: { name: "host" } };
    await this.#api("POST", `pods/${name}/binding`, binding);
    const own: Running = { pod, machine: ++this.#machinesUsed };
    for (const container of spec.initContainers ?? []) {
      this.initLogs.set(name, await this.#run(own, container, "--rm"));
    }
    await this.#run(own, serverOf(pod), `-d --name ${name}`);
    this.running.set(name, own);
    // Until then, the name leads to the pod's earlier address.
    await whileWanted(async () => !(await this.passes(name, "startupProbe")));
    this.#dns.set(`${name}.${spec.subdomain}`, Machines.address(own.machine));
    this.#publish();
    if (await whileWanted(async () => !(await this.passes(name, "readinessProbe")))) {
      // Dated back, so that no rollout waits for `minReadySeconds`.
      const ready = { type: "Ready", status: "True", lastTransitionTime: "2020-01-01T00:00:00Z" };
      const status = { phase: "Running", conditions: [ready] };
      await this.#api("PATCH", `pods/${name}/status`, { status });
    }
    await whileWanted(() => true);
    if (this.#isOver) return;
    if (!own.isKilled) await this.#terminate(pod);
    this.running.delete(name);
    await this.onStopped(name);
    await shell.run(`podman rm --force --time 0 ${name}`);
    // Afterwards its address does not even refuse connections.
    await machines.cable(own.machine, "down");
    await this.#api("DELETE", `pods/${name}?gracePeriodSeconds=0`);
  }

  #publish(): void {
    const records = [...this.#dns].map(([host, address]) => `${address} ${host}\n`);
    writeFileSync(join(this.#lab.shell.dir, "hosts"), `127.0.0.1 localhost\n${records.join("")}`);
  }

  async #run({ pod, machine }: Running, container: IContainer, how: string): Promise<string> {
    const { securityContext, volumes = [] } = defined(pod.spec);
    const { runAsUser, runAsGroup } = defined(securityContext);
    const env = await this.#variablesOf(pod, container);
    const flags = Object.entries(env).map(([name, value]) => `-e ${quoted(`${name}=${value}`)}`);
    for (const { name, mountPath, readOnly } of defined(container.volumeMounts)) {
      const folder = await this.#mount(pod, defined(volumes.find((one) => one.name === name)));
      flags.push(`-v ${folder}:${mountPath}:${readOnly ? "ro" : "rw"}`);
    }
    const command = defined(container.command).map((word) =>
      word.replace(/\$\((\w+)\)/g, (_, name: string) => defined(env[name])),
    );
    return await this.#lab.shell.run(`podman run ${how} --hostname ${nameOf(pod)} ${flags.join(" ")} \\
      --network ns:${this.#lab.networkOf(machine)} --no-hosts -v ./hosts:/etc/hosts:ro --no-healthcheck \\
      --user ${runAsUser}:${runAsGroup} --read-only --read-only-tmpfs=false --cap-drop all \\
      --entrypoint ${quoted(JSON.stringify(command))} ${IMAGE}`);
  }

  async #variablesOf(
    pod: IPod,
    { env = [], envFrom = [] }: IContainer,
  ): Promise<Record<string, string>> {
    const all = { KUBERNETES_SERVICE_HOST: API_HOST, KUBERNETES_SERVICE_PORT: `${API_PORT}` };
    const entries = Object.entries(all);
    for (const { secretRef } of envFrom) {
      const secret = Object.entries(await this.#secret(secretRef?.name));
      for (const [name, value] of secret) entries.push([name, String(value)]);
    }
    for (const { name, value, valueFrom } of env) {
      const label = /labels\['(.+)'\]/.exec(valueFrom?.fieldRef?.fieldPath ?? "")?.[1];
      entries.push([name, value ?? (label ? defined(pod.metadata?.labels?.[label]) : nameOf(pod))]);
    }
    return Object.fromEntries(entries);
  }

  async #secret(name: string | undefined): Promise<Files> {
    const { data = {} } = (await this.#api<Stored>("GET", `secrets/${name}`)) ?? {};
    return Object.fromEntries(
      Object.entries(data).map(([key, text]) => [key, Buffer.from(text, "base64")]),
    );
  }

  /** The volume's folder. A claim that is made anew gets an empty one. */
  async #mount(pod: IPod, volume: IVolume): Promise<string> {
    const claim = volume.persistentVolumeClaim?.claimName;
    const stored =
      claim && defined(await this.#api<Stored>("GET", `persistentvolumeclaims/${claim}`));
    const id = stored ? stored.metadata.uid : `${uidOf(pod)}-${volume.name}`;
    const folder = join(this.#lab.shell.dir, "volumes", id);
    const group = defined(pod.spec?.securityContext?.fsGroup);
    mkdirSync(folder, { recursive: true });
    chownSync(folder, 0, group);
    chmodSync(folder, 0o2775);
    for (const [name, content] of Object.entries(await this.#filesOf(pod, volume))) {
      writeFileSync(join(folder, name), content);
      chmodSync(join(folder, name), volume.secret?.defaultMode ?? 0o644);
    }
    return folder;
  }

  async #filesOf(pod: IPod, { secret, configMap, projected }: IVolume): Promise<Files> {
    if (secret) return await this.#secret(secret.secretName);
    if (configMap)
      return defined((await this.#api<Stored>("GET", `configmaps/${configMap.name}`))?.data);
    if (!projected) return {};
    const path = `serviceaccounts/${pod.spec?.serviceAccountName}/token`;
    const { status } = defined(await this.#api<{ status: { token: string } }>("POST", path, {}));
    const ca = readFileSync(join(this.#lab.shell.dir, API_CERTIFICATE));
    return { token: status.token, namespace: "default", "ca.crt": ca };
  }

  /** SIGTERM must end the node cleanly within the grace period. */
  async #terminate(pod: IPod): Promise<void> {
    const stop = `podman stop --time ${pod.spec?.terminationGracePeriodSeconds} ${nameOf(pod)}`;
    expect(await this.#lab.shell.run(`${stop} >&2; podman wait ${nameOf(pod)}`)).toBe("0");
  }

  /** Deletes a pod, and holds back its successor. A killed one gets no SIGTERM. */
  async evict(name: string, how: "gently" | "killed" = "gently"): Promise<void> {
    this.held.add(name);
    defined(this.running.get(name)).isKilled = how === "killed";
    await this.#api("DELETE", `pods/${name}`);
    await this.until(() => !this.running.has(name), `${name} to stop`);
  }

  /** Resolves when the pod's server has started. */
  async release(name: string): Promise<void> {
    this.held.delete(name);
    await this.until(() => this.running.has(name) && this.passes(name, "startupProbe"), name);
  }

  cable(name: string, state: "up" | "down"): Promise<void> {
    return this.#lab.machines.cable(defined(this.running.get(name)).machine, state);
  }

  /** The body of a 200, or else undefined. */
  async get(name: string, path: string, seconds = 5): Promise<string | undefined> {
    const address = Machines.address(defined(this.running.get(name)).machine);
    const curl = `curl -fks --max-time ${seconds} https://${address}:8400${path}`;
    const { code, stdout } = await this.#lab.shell.attempt(curl);
    return code === 0 ? stdout : undefined;
  }

  async passes(name: string, probe: Probe): Promise<boolean> {
    const { httpGet, timeoutSeconds } = defined(
      serverOf(defined(this.running.get(name)).pod)[probe],
    );
    expect(httpGet).toMatchObject({ scheme: "HTTPS", port: 8400 });
    return (await this.get(name, defined(httpGet?.path), timeoutSeconds)) !== undefined;
  }

  /** Restarts the container if its liveness probe keeps failing. */
  async supervise(name: string): Promise<"alive" | "restarted"> {
    const { pod } = defined(this.running.get(name));
    for (let left = defined(serverOf(pod).livenessProbe?.failureThreshold); left > 0; left -= 1) {
      if (await this.passes(name, "livenessProbe")) return "alive";
    }
    await this.#terminate(pod);
    await this.#lab.shell.run(`podman start ${name}`);
    return "restarted";
  }

  logs(name: string): Promise<string> {
    return this.#lab.shell.run(`podman logs ${name}`);
  }
}

const uidOf = (pod: IPod): string => defined(pod.metadata?.uid);
const nameOf = (pod: IPod): string => defined(pod.metadata?.name);
const serverOf = (pod: IPod): IContainer => defined(pod.spec?.containers[0]);
