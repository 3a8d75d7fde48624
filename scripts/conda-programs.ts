// The programs of the extra tests that Debian lacks. They come from conda-forge.
// Run as a script, this installs them.
import { spawnSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

class Environment {
  readonly #prefix: string;
  readonly #packages: readonly string[];
  readonly #programs: readonly string[];

  constructor(name: string, packages: readonly string[], programs: readonly string[]) {
    this.#prefix = join(homedir(), ".cache/parley-install-tests", name);
    this.#packages = packages;
    this.#programs = programs;
  }

  get bin(): string {
    return join(this.#prefix, "bin");
  }

  /** A reason to skip, unless all are installed. */
  get problem(): string | undefined {
    const absent = this.#programs.find((name) => !existsSync(join(this.bin, name)));
    const cure = "`npm run test:all` needs micromamba to get it from conda-forge";
    return absent && `${absent} is not installed: ${cure}`;
  }

  install(): void {
    if (this.problem === undefined) return;
    const micromamba = (...args: string[]) =>
      spawnSync("micromamba", args, { stdio: "ignore" }).status === 0;
    if (process.platform === "linux" && micromamba("--version")) {
      const names = this.#packages.join(", ");
      console.error(`Installing for the tests (once; from conda-forge): ${names} …`);
      rmSync(this.#prefix, { recursive: true, force: true });
      const channel = ["--override-channels", "-c", "conda-forge"];
      micromamba("create", "-y", "-p", this.#prefix, ...channel, ...this.#packages);
    }
    if (this.problem) console.error(`${this.problem}. Tests that need it say that they skip.`);
  }
}

export const KUBERNETES = new Environment(
  "kubernetes",
  ["kubernetes-helm>=4", "kubernetes-server>=1.31", "kubernetes-client", "etcd"],
  ["helm", "kubectl", "kube-apiserver", "kube-controller-manager", "etcd"],
);

export const SLACK_CLIENTS = new Environment("slack", ["gitea", "slack-sdk"], ["gitea", "python"]);

export const MAILPIT = new Environment("mailpit", ["mailpit"], ["mailpit"]);

export const MINIO = new Environment("minio", ["minio-server"], ["minio"]);

export const ACTIONLINT = new Environment("actionlint", ["actionlint"], ["actionlint"]);

if (import.meta.main) {
  for (const one of [KUBERNETES, SLACK_CLIENTS, MAILPIT, MINIO, ACTIONLINT]) one.install();
}
