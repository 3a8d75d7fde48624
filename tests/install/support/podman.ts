// Podman with storage and networks of the test's own, on Debian systems made by mmdebstrap.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished, type TestContext } from "vitest";
import { Machines, whyNoMachines } from "../../harness/machines.ts";
import { DIST } from "./release.ts";
import { CACHE, missing, ROOT, Shell, WORK } from "./shell.ts";

export const IMAGE = "localhost/parley";
/** The machine on which commands are typed. */
export const DESK = 200;
const DOCKERFILE = join(ROOT, "deploy/Dockerfile");
const STATE = join(WORK, "podman");

// These settings need no systemd, cgroup v2 or high limits on the host.
const CONTAINERS_CONF = `[containers]
default_ulimits = ["nofile=8192:8192", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
exit_command_delay = 10
tmp_dir = "${STATE}/tmp"
[network]
network_backend = "netavark"
network_config_dir = "${STATE}/networks"
`;
const STORAGE_CONF = `[storage]
driver = "overlay"
graphroot = "${STATE}/storage"
runroot = "${STATE}/run"
[storage.options.overlay]
skip_mount_home = "true"
`;

export interface Lab {
  readonly machines: Machines;
  /** On the machines' switch, with no route to anywhere else. */
  readonly shell: Shell;
  networkOf(machine: number): string;
}

/** Machines and a shell with podman, for one test. Skips the test where they cannot be had. */
export async function openLab(
  { skip }: Pick<TestContext, "skip">,
  name: string,
  numbers: readonly number[] = [],
): Promise<Lab> {
  const problem = missing("podman", "runc", "mmdebstrap", "curl") ?? (await whyNoMachines());
  if (problem !== undefined) skip(problem);
  const machines = await Machines.make([DESK, ...numbers]);
  const networkOf = (machine: number) => `/run/netns/${machines.command(machine, [])[1][2]}`;
  const shell = new Shell(name, networkOf(DESK));
  const settings = { CONTAINERS_CONF, CONTAINERS_STORAGE_CONF: STORAGE_CONF };
  for (const [variable, text] of Object.entries(settings)) {
    shell.env[variable] = join(WORK, variable);
    writeFileSync(join(WORK, variable), text);
  }
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail") {
      const logs = "for id in $(podman ps -aq); do podman logs --names --tail 15 $id; done";
      console.error((await shell.attempt(logs)).output);
    }
    await shell.attempt("podman rm --all --force --volumes --time 0");
    await machines.destroy();
  });
  return { machines, shell, networkOf };
}

/** The root folder of a minimal Debian 12 with systemd and these packages. */
export async function debianWith(packages: string): Promise<string> {
  const root = join(CACHE, `debian-${packages.replaceAll(" ", "-")}`);
  await new Shell("debian").run(`[ -d ${root} ] && exit
    mmdebstrap --variant=minbase --include="systemd ${packages}" bookworm ${root}.$$
    : >${root}.$$/etc/apt/sources.list
    mv -T ${root}.$$ ${root}`);
  return root;
}

/** Has the packages that the Dockerfile asks for, so that it builds offline. It has no Node. */
export function plainDebian(): Promise<string> {
  return debianWith(
    /--no-install-recommends (.+) \\/.exec(readFileSync(DOCKERFILE, "utf8"))?.[1] ?? "",
  );
}

export async function buildImage(shell: Shell): Promise<void> {
  await shell.run(`podman image exists ${IMAGE} && exit
    tar c -C ${await plainDebian()} . | podman import --change "ENV PATH=/usr/sbin:/usr/bin" - localhost/base
    podman build --format docker --layers=false --network host --pull=never \\
      --build-arg BASE=localhost/base -t ${IMAGE} -f "${DOCKERFILE}" ${DIST}`);
}
