// Sign-ins that `parley login` leaves for later commands: one for each cluster, in a file that only
// its owner can read.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { attempt } from "@parley/platform/errors";
import * as v from "valibot";
import { keepState, stateFolder } from "./state-folder.ts";

const signInSchema = v.object({
  username: v.string(),
  token: v.string(),
  /** Revision of the sign-in: a node that has not applied it yet must not refuse the token. */
  token_revision: v.number(),
  /** The highest revision that commands have seen; later ones see nothing older (P4). */
  seen_revision: v.number(),
  cluster_id: v.string(),
  servers: v.array(v.string()),
  /** Path of the cluster's CA certificate; absent for plain text. */
  ca: v.optional(v.string()),
});
const fileSchema = v.object({ sign_ins: v.array(signInSchema) });

export type SavedSignIn = v.InferOutput<typeof signInSchema>;

const SAVED_MAX = 32;

export class SavedSignIns {
  readonly #path: string;

  constructor(folder: string) {
    this.#path = join(folder, "sign-ins.json");
  }

  /** The one that was used last. */
  get latest(): SavedSignIn | undefined {
    return this.#load()[0];
  }

  /** The one for a cluster that has one of these servers. */
  find(servers: readonly string[]): SavedSignIn | undefined {
    return this.#load().find((one) => one.servers.some((server) => servers.includes(server)));
  }

  ofCluster(clusterId: string): SavedSignIn | undefined {
    return this.#load().find((one) => one.cluster_id === clusterId && clusterId !== "");
  }

  /** Replaces what was saved for that cluster or those servers. Returns why it can't. */
  save(signIn: SavedSignIn): Error | undefined {
    return this.#store([signIn, ...this.#others(signIn)].slice(0, SAVED_MAX));
  }

  remove(signIn: SavedSignIn): void {
    this.#store(this.#others(signIn));
  }

  #others({ cluster_id: clusterId, servers }: SavedSignIn): readonly SavedSignIn[] {
    return this.#load().filter(
      (one) =>
        (one.cluster_id !== clusterId || clusterId === "") &&
        !one.servers.some((server) => servers.includes(server)),
    );
  }

  /** Empty if the file is missing or damaged. */
  #load(): readonly SavedSignIn[] {
    const read = () => v.parse(fileSchema, JSON.parse(readFileSync(this.#path, "utf8")));
    return attempt(read)?.sign_ins ?? [];
  }

  #store(signIns: readonly SavedSignIn[]): Error | undefined {
    return keepState(this.#path, `${JSON.stringify({ sign_ins: signIns }, undefined, 2)}\n`);
  }
}

export function savedSignIns(): SavedSignIns {
  return new SavedSignIns(stateFolder());
}
