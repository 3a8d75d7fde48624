// Loads the modules of a checkout, and lists what its SDK exports.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type * as Sdk from "@parley/client";
import { parseSync } from "rolldown/utils";
import { type Release, requireIn } from "../../harness/program-before.ts";

export function releasedClient(
  release: Release,
  servers: string,
  outbox: string,
  token?: string,
): Sdk.ParleyClient {
  const load = requireIn(release.root);
  const { ParleyClient } = load("@parley/client");
  const { FileOutbox } = load("@parley/client/file-outbox");
  const carrier = load("@parley/client/grpc").grpcCarrier();
  return new ParleyClient({ servers, token, carrier, outbox: new FileOutbox(outbox) });
}

/** Every entry's types and values, with the members of its classes and constants. */
export function sdkSurface(root: string): string[] {
  const load = requireIn(root);
  return Object.keys(load("./packages/client/package.json").exports).flatMap((path) => {
    const entry = join("@parley/client", path);
    const values = Object.entries(load(entry)).flatMap(([name, value]) => [
      `${name} (${typeof value})`,
      ...membersOf(typeof value === "function" ? value.prototype : value).map(
        (member) => `${name}.${member}`,
      ),
    ]);
    return [...declaredIn(load.resolve(entry)), ...values].map((name) => `${entry}: ${name}`);
  });
}

function membersOf(value: unknown): string[] {
  if (typeof value !== "object" || value === null || value === Object.prototype) return [];
  const own = Reflect.ownKeys(value).filter((key) => key !== "constructor");
  return [...own.map(String), ...membersOf(Object.getPrototypeOf(value))];
}

export function declaredIn(file: string): string[] {
  const { staticExports } = parseSync(file, readFileSync(file, "utf8")).module;
  return staticExports
    .flatMap(({ entries }) => entries)
    .flatMap(
      ({ exportName, moduleRequest }) =>
        exportName.name ?? declaredIn(createRequire(file).resolve(moduleRequest?.value ?? "")),
    );
}
