// The folder of a cluster's certificates. The library that issues them is loaded on demand.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { makeFolder } from "@parley/store/files";
import { UsageError } from "../cli/usage-error.ts";
import { reasonOf } from "../platform/errors.ts";
import { replaceDurably } from "../platform/files.ts";
import type { Issued } from "./issue.ts";

function pairIn(folder: string, name: string) {
  return { certificate: join(folder, `${name}.crt`), key: join(folder, `${name}.key`) };
}

export function writePair(folder: string, name: string, pair: Issued, replace: boolean) {
  const paths = pairIn(folder, name);
  for (const path of [paths.certificate, paths.key]) {
    if (replace || !existsSync(path)) continue;
    throw new UsageError(`${path} already exists. Use --replace to overwrite it.`);
  }
  makeFolder(folder);
  replaceDurably(paths.key, pair.key);
  replaceDurably(paths.certificate, pair.certificate, 0o644);
  return paths;
}

export async function createAuthority(folder: string, cluster: string, days: number) {
  for (const path of Object.values(pairIn(folder, "ca"))) {
    if (!existsSync(path)) continue;
    throw new UsageError(
      `${path} already exists. A new CA would invalidate every certificate this one has issued. ` +
        "Use another folder with --dir, or move it away first.",
    );
  }
  const { makeAuthority } = await import("./issue.ts");
  return writePair(folder, "ca", await makeAuthority(cluster, { days }), false);
}

/** Throws a UsageError that says what to do when the folder has no usable authority. */
export async function loadIssuer(folder: string) {
  const { certificate, key } = pairIn(folder, "ca");
  for (const path of [certificate, key]) {
    if (existsSync(path)) continue;
    throw new UsageError(
      `${path} is missing. Create a CA with \`parley certs init\`, or point --dir at its folder.`,
    );
  }
  const { issue, readAuthority } = await import("./issue.ts");
  try {
    const texts = [readFileSync(certificate, "utf8"), readFileSync(key, "utf8")] as const;
    return issue.bind(undefined, await readAuthority(...texts));
  } catch (cause) {
    throw new UsageError(`${certificate} and ${key} cannot be used: ${reasonOf(cause)}.`);
  }
}
