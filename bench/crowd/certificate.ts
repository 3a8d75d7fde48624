// A peer's certificate. `parley certs` makes it, so that all handshakes use the same kind of key.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Servers } from "../servers.ts";

export interface Certificate {
  /** The authority's certificate. */
  readonly ca: string;
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

export function certify(servers: Servers, program: string): Certificate {
  const dir = join(servers.dir, "certs");
  for (const args of [["init"], ["node", "1", "--host", "localhost,127.0.0.1"]]) {
    execFileSync(process.execPath, [program, "certs", ...args, "--dir", dir], { cwd: servers.dir });
  }
  const caFile = join(dir, "ca.crt");
  const [certFile, keyFile] = [join(dir, "node-1.crt"), join(dir, "node-1.key")];
  return { ca: readFileSync(caFile, "utf8"), caFile, certFile, keyFile };
}
