// A node's current certificates. Changed files apply to new handshakes without a restart, and open
// connections stay. Unusable files change nothing.
import { stat } from "node:fs/promises";
import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import type { Logger } from "@parley/cluster";
import type { TlsFiles } from "@parley/config";
import { reasonOf } from "@parley/platform/errors";
import { day } from "./chain.ts";
import {
  CertificateError,
  ClockError,
  type ExpectedOwner,
  lapseOf,
  readTlsMaterial,
  type TlsMaterial,
} from "./reading.ts";

/** Polling works on every file system and for symbolic links, unlike notifications. */
const LOOK_EVERY_MS = 1_000;
const EXPIRY_WARNING_MS = 30 * 24 * 60 * 60_000;
const EXPIRY_REPEAT_MS = 24 * 60 * 60_000;

/** Changes when the files do. Asynchronous, since a disk may hang. */
async function signatureOf(files: TlsFiles): Promise<string> {
  const parts = [files.ca, files.cert, files.key].map(async (file) => {
    const found = await stat(file, { bigint: true }).catch(() => undefined);
    return found === undefined ? "-" : `${found.ino}:${found.size}:${found.mtimeNs}`;
  });
  return (await Promise.all(parts)).join(" ");
}

export class NodeTls {
  readonly #files: TlsFiles;
  readonly #owner: ExpectedOwner;
  readonly #logger: Logger;
  readonly #listeners: ((options: SecureContextOptions) => void)[] = [];
  #material: TlsMaterial;
  #dialContext: SecureContext;
  /** Undefined until the first look, which therefore reads the files again. */
  #signature: string | undefined;
  #isLooking = false;
  #timer: NodeJS.Timeout | undefined;
  /** The changed files are not valid yet, so each look tries them again. */
  #isWaiting = false;
  /** The last look at the dates. */
  #checked: { readonly atMs: number; readonly hadLapsed: boolean } | undefined;

  /** Throws a CertificateError when the files cannot be used. */
  constructor(files: TlsFiles, owner: ExpectedOwner, logger: Logger) {
    this.#files = files;
    this.#owner = owner;
    this.#logger = logger;
    this.#material = readTlsMaterial(files, owner, Date.now());
    this.#dialContext = createSecureContext(this.contextOptions);
    this.#report();
  }

  get material(): TlsMaterial {
    return this.#material;
  }

  /** Why new clients and peers refuse this node just now, and what to do. Usually undefined. */
  get lapse(): string | undefined {
    return lapseOf(this.#material.chain, Date.now())?.message;
  }

  /** For listening sockets. */
  get contextOptions(): SecureContextOptions {
    const { ca, cert, key } = this.#material;
    return { ca, cert, key, minVersion: "TLSv1.2" };
  }

  /** For connections to peers. */
  get dialContext(): SecureContext {
    return this.#dialContext;
  }

  /** Called with the new options whenever the files have changed and are sound. */
  onChange(listener: (options: SecureContextOptions) => void): void {
    this.#listeners.push(listener);
  }

  watch(): void {
    this.#timer ??= setInterval(() => void this.look(), LOOK_EVERY_MS);
    this.#timer.unref();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Reloads changed files. Never rejects. */
  async look(): Promise<void> {
    if (this.#isLooking) return;
    this.#isLooking = true;
    this.#checkDates();
    const signature = await signatureOf(this.#files);
    this.#isLooking = false;
    const hasChanged = signature !== this.#signature;
    this.#signature = signature;
    if (hasChanged || this.#isWaiting) this.#takeUp(hasChanged);
  }

  /** For files that this process has just changed. Throws if they cannot be used. */
  reload(): void {
    readTlsMaterial(this.#files, this.#owner, Date.now());
    this.#takeUp(true);
  }

  #takeUp(isFirstTry: boolean): void {
    this.#isWaiting = false;
    try {
      const material = readTlsMaterial(this.#files, this.#owner, Date.now());
      const { ca: oldCa, cert: oldCert, key: oldKey } = this.#material;
      if (material.ca === oldCa && material.cert === oldCert && material.key === oldKey) return;
      const { ca, cert, key, own } = material;
      if (own.cluster !== this.#material.own.cluster) {
        throw new CertificateError(
          `${this.#files.cert}: it is for cluster ${own.cluster}, but this node belongs to ${this.#material.own.cluster}`,
        );
      }
      this.#dialContext = createSecureContext({ ca, cert, key, minVersion: "TLSv1.2" });
      this.#material = material;
    } catch (cause) {
      this.#isWaiting = cause instanceof ClockError;
      if (this.#isWaiting && !isFirstTry) return;
      this.#logger.error(
        { event: "certificates" },
        `the certificates have changed but cannot be used, keeping the old ones: ${reasonOf(cause)}`,
      );
      return;
    }
    for (const listener of this.#listeners) listener(this.contextOptions);
    this.#logger.info(
      { event: "certificates", expires: new Date(this.#material.expiresAtMs).toISOString() },
      "the certificates have changed; new connections use the new ones",
    );
    this.#report();
  }

  #report(): void {
    const { warnings } = this.#material;
    for (const warning of warnings) this.#logger.warn({ event: "certificates" }, warning);
    this.#checked = undefined;
    this.#checkDates();
  }

  /** Speaks up once a day, and at once when the chain lapses. */
  #checkDates(): void {
    const { lapse } = this;
    const [nowMs, hadLapsed, before] = [Date.now(), lapse !== undefined, this.#checked];
    if (before?.hadLapsed === hadLapsed && nowMs - before.atMs < EXPIRY_REPEAT_MS) return;
    this.#checked = { atMs: nowMs, hadLapsed };
    if (lapse !== undefined) {
      this.#logger.error({ event: "certificates" }, `new connections fail: ${lapse}`);
      return;
    }
    for (const { certificate, title, remedy } of this.#material.chain.toReversed()) {
      if (certificate.validToDate.getTime() - nowMs > EXPIRY_WARNING_MS) continue;
      this.#logger.warn(
        { event: "certificates" },
        `${title} expires on ${day(certificate.validToDate)}; ${remedy} (no restart needed)`,
      );
    }
  }
}
