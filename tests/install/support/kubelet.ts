// Plays Kubernetes for deploy/kubernetes. A pod is the real image, run as the manifest says, in a
// new network namespace. A shared hosts file stands in for the headless service's DNS.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { IStatefulSet } from "kubernetes-models/apps/v1/StatefulSet";
import type { IConfigMap } from "kubernetes-models/v1/ConfigMap";
import { assert, expect } from "vitest";
import { parseAllDocuments } from "yaml";
import { Machines } from "../../harness/machines.ts";
import { until } from "../../harness/until.ts";
import { IMAGE, type Lab } from "./podman.ts";
import { quoted, ROOT } from "./shell.ts";

export const MANIFESTS = parseAllDocuments(
  readFileSync(join(ROOT, "deploy/kubernetes/parley.yaml"), "utf8"),
).map((document) => document.toJS());

function defined<T>(value: T | undefined): T {
  assert(value !== undefined);
  return value;
}

const ofKind = <T>(kind: string): T => MANIFESTS.find((one) => one.kind === kind);
export const SET = defined(ofKind<IStatefulSet>("StatefulSet").spec);
const POD = defined(SET.template.spec);
const CONTAINER = defined(POD.containers[0]);

type Probe = "startupProbe" | "livenessProbe" | "readinessProbe";

export class Kubelet {
  readonly #lab: Lab;
  /** The machine of each pod, by ordinal. None is used twice. */
  readonly pods = new Map<number, number>();
  #machinesUsed = 0;

  constructor(lab: Lab) {
    this.#lab = lab;
    this.publish();
  }

  /** Runs commands of the docs. Resolves with the output of the last `kubectl`. */
  async follow(script: string): Promise<string> {
    const recorders = 'kubectl() { echo "$*" >&3; }; sleep() { echo "sleep $1" >&3; }';
    const calls = await this.#lab.shell.run(`exec 3>&1 >&2; ${recorders}\n${script}`);
    let output: unknown;
    for (const call of calls.split("\n")) output = await this.#kubectl(call);
    return String(output);
  }

  #kubectl(call: string): Promise<unknown> {
    const { shell } = this.#lab;
    const [verb, , name, secret, ...files] = call.split(" ");
    switch (verb) {
      case "create": {
        const { defaultMode } = defined(POD.volumes?.find((one) => one.secret)?.secret);
        return shell.run(`install -D -t ${secret} -m ${defaultMode?.toString(8)} \\
          -g ${POD.securityContext?.fsGroup} ${files.join(" ").replaceAll("--from-file=", "")}`);
      }
      case "apply":
        return this.#apply();
      case "rollout":
        return this.allReady();
      case "scale":
        return this.#scale(Number(call.split("--replicas=")[1]));
      case "exec":
        return shell.run(`podman ${call.replace(" -- ", " ")}`);
      case "delete":
        return shell.run(`rm -r ${name}`);
      case "sleep":
        return shell.run(call);
      default:
        throw new Error(`kubectl ${call} is not played`);
    }
  }

  #apply(): Promise<void> {
    const { metadata, data = {} } = ofKind<IConfigMap>("ConfigMap");
    const folder = join(this.#lab.shell.dir, defined(metadata?.name));
    mkdirSync(folder);
    for (const [file, text] of Object.entries(data)) writeFileSync(join(folder, file), text);
    return this.#scale(defined(SET.replicas));
  }

  async #scale(replicas: number): Promise<void> {
    const wanted = Array.from({ length: replicas }, (_, at) => (SET.ordinals?.start ?? 0) + at);
    for (const id of this.pods.keys()) if (!wanted.includes(id)) await this.evict(id);
    for (const id of wanted.filter((one) => !this.pods.has(one))) {
      await this.create(id);
      this.publish();
      if (SET.podManagementPolicy !== "Parallel") await this.allReady();
    }
  }

  /** Brings DNS up to date. Until then, names lead to the pods' earlier addresses. */
  publish(): void {
    const records = [...this.pods].map(
      ([id, machine]) => `${Machines.address(machine)} parley-${id}.${SET.serviceName}\n`,
    );
    writeFileSync(join(this.#lab.shell.dir, "hosts"), `127.0.0.1 localhost\n${records.join("")}`);
  }

  /** `secrets` stand for the variables that come from `envFrom`. */
  async create(id: number, secrets: readonly string[] = []): Promise<void> {
    const { shell, networkOf } = this.#lab;
    const [pod, machine] = [`parley-${id}`, ++this.#machinesUsed];
    this.pods.set(id, machine);
    const { runAsUser, runAsGroup, fsGroup } = defined(POD.securityContext);
    const flags = defined(CONTAINER.env).map(({ name, value = pod }) => `-e ${name}=${value}`);
    flags.push(...secrets.map((secret) => `-e ${secret}`));
    for (const { name, mountPath, readOnly } of defined(CONTAINER.volumeMounts)) {
      const volume = POD.volumes?.find((one) => one.name === name);
      const own = volume?.emptyDir ? `${name}-${machine}` : `${name}-${pod}`;
      const folder = volume?.configMap?.name ?? volume?.secret?.secretName ?? own;
      if (folder === own) await shell.run(`install -d -m 2775 -g ${fsGroup} ${own}`);
      flags.push(`-v ./${folder}:${mountPath}:${readOnly ? "ro" : "rw"}`);
    }
    await shell.run(`podman run -d --name ${pod} --hostname ${pod} ${flags.join(" ")} \\
      --network ns:${networkOf(machine)} --no-hosts -v ./hosts:/etc/hosts:ro --no-healthcheck \\
      --user ${runAsUser}:${runAsGroup} --read-only --read-only-tmpfs=false --cap-drop all \\
      --entrypoint ${quoted(JSON.stringify(CONTAINER.command))} ${IMAGE}`);
  }

  /** SIGTERM must end the node cleanly within the grace period. */
  async #terminate(id: number): Promise<void> {
    const stop = `podman stop --time ${POD.terminationGracePeriodSeconds} parley-${id}`;
    expect(await this.#lab.shell.run(`${stop} >&2; podman wait parley-${id}`)).toBe("0");
  }

  /** Afterwards its address does not even refuse connections. */
  async evict(id: number): Promise<void> {
    await this.#terminate(id);
    await this.#lab.shell.run(`podman rm parley-${id}`);
    await this.cable(id, "down");
    this.pods.delete(id);
  }

  cable(id: number, state: "up" | "down"): Promise<void> {
    return this.#lab.machines.cable(defined(this.pods.get(id)), state);
  }

  passes(id: number, probe: Probe): Promise<boolean> {
    const { httpGet, timeoutSeconds } = defined(CONTAINER[probe]);
    const { scheme, port, path } = defined(httpGet);
    const url = `${scheme}://${Machines.address(defined(this.pods.get(id)))}:${port}${path}`;
    return this.#lab.shell.succeeds(`curl -fks --max-time ${timeoutSeconds} ${url}`);
  }

  async allReady(): Promise<void> {
    for (const id of this.pods.keys()) {
      await until(() => this.passes(id, "readinessProbe"), `parley-${id} to be ready`);
    }
  }

  /** Restarts the container if its liveness probe keeps failing. */
  async supervise(id: number): Promise<"alive" | "restarted"> {
    for (let left = defined(CONTAINER.livenessProbe?.failureThreshold); left > 0; left -= 1) {
      if (await this.passes(id, "livenessProbe")) return "alive";
    }
    await this.#terminate(id);
    await this.#lab.shell.run(`podman start parley-${id}`);
    return "restarted";
  }
}
