import { sha256 } from "@noble/hashes/sha2.js";
import { platformSha256 } from "./platform.ts";

/** Web Crypto can't hash in parts. A script can, but crawls where a browser has no compiler. */
const GATHERED_BYTES_MAX = 16 * 1024 * 1024;

interface Hash {
  update(bytes: Uint8Array): unknown;
  digest(): Uint8Array | Promise<Uint8Array>;
}

interface Host {
  readonly process?: { getBuiltinModule?(id: "crypto"): { createHash(name: string): Hash } };
}

/** The fastest SHA-256 that this platform has for exactly `size` bytes. */
export function newHash(size: number): Hash {
  const native = (globalThis as Host).process?.getBuiltinModule?.("crypto").createHash("sha256");
  return native ?? (size > GATHERED_BYTES_MAX ? sha256.create() : gathering(size));
}

function gathering(size: number): Hash {
  const whole = new Uint8Array(size);
  let filled = 0;
  return {
    update(bytes) {
      whole.set(bytes, filled);
      filled += bytes.length;
    },
    digest: () => platformSha256(whole),
  };
}
