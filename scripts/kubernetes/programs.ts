// Helm and Kubernetes' control plane. Debian has neither, so they come from conda-forge.
// Run as a script, this installs them.
import { spawnSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

const PREFIX = join(homedir(), ".cache/parley-install-tests/kubernetes");
const PACKAGES = ["kubernetes-helm>=4", "kubernetes-server>=1.31", "kubernetes-client", "etcd"];
const PROGRAMS = ["helm", "kubectl", "kube-apiserver", "kube-controller-manager", "etcd"];

export const KUBERNETES_BIN = join(PREFIX, "bin");

/** A reason to skip, unless they are installed. */
export function whyNoKubernetes(): string | undefined {
  if (PROGRAMS.every((name) => existsSync(join(KUBERNETES_BIN, name)))) return undefined;
  return "Helm and Kubernetes are not installed: `npm run test:all` needs micromamba to get them from conda-forge";
}

function install(): void {
  if (whyNoKubernetes() === undefined) return;
  const micromamba = (...args: string[]) =>
    spawnSync("micromamba", args, { stdio: "ignore" }).status === 0;
  if (process.platform === "linux" && micromamba("--version")) {
    console.error(`Installing for the tests (once; from conda-forge): ${PACKAGES.join(", ")} …`);
    rmSync(PREFIX, { recursive: true, force: true });
    micromamba(
      "create",
      "-y",
      "-p",
      PREFIX,
      "--override-channels",
      "-c",
      "conda-forge",
      ...PACKAGES,
    );
  }
  const problem = whyNoKubernetes();
  if (problem !== undefined) console.error(`${problem}. Tests that need them say that they skip.`);
}

if (import.meta.main) install();
