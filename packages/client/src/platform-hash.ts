import { sha256 } from "@noble/hashes/sha2.js";

interface Hash {
  update(bytes: Uint8Array): unknown;
  digest(): Uint8Array;
}

interface Host {
  readonly process?: { getBuiltinModule?(id: "crypto"): { createHash(name: string): Hash } };
}

/** Web Crypto can't hash in parts. Node can, and much faster than a script. */
export function newHash(): Hash {
  return (
    (globalThis as Host).process?.getBuiltinModule?.("crypto").createHash("sha256") ??
    sha256.create()
  );
}
