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
export async function newHash(size: number): Promise<Hash> {
  const native = (globalThis as Host).process?.getBuiltinModule?.("crypto").createHash("sha256");
  if (native !== undefined) return native;
  if (size <= GATHERED_BYTES_MAX) return gathering(size);
  const { sha256 } = await import("@noble/hashes/sha2.js");
  return sha256.create();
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
