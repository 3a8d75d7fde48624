// A folder's authority at work. It writes only certificates that the cluster will accept.
import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { attempt, reasonOf } from "@parley/platform/errors";
import { UsageError } from "@parley/platform/usage-error";
import { decodeKeyFile } from "@parley/protocol/text-files";
import {
  type CertifiedName,
  certifiedNameOf,
  hasIssued,
  isEarly,
  mostLasting,
  parseCertificates,
  untimely,
} from "@parley/tls";
import { type Authority, DAY_MS, hostsOf, issue, readAuthority } from "@parley/tls/issue";
import { pairIn, writePair } from "./folder.ts";

interface Terms {
  readonly hosts: readonly string[];
  readonly days: number;
  readonly replace: boolean;
}

/** While one authority replaces another, `ca.crt` has both. The key tells which one signs. */
function ownerOfKey(trusted: readonly X509Certificate[], pem: string): X509Certificate {
  const key = attempt(() => createPrivateKey(pem));
  if (key === undefined) throw new Error("no usable private key found");
  const fitting = trusted.filter((one) => one.checkPrivateKey(key));
  const own = mostLasting(fitting, Date.now());
  if (own === undefined) throw new Error("the key belongs to another authority");
  const why = untimely(own, Date.now());
  if (why === undefined) return own;
  const remedy = isEarly(own, Date.now())
    ? "set the clock"
    : "replace it as docs/operating/secure.md describes";
  throw new Error(`the authority ${why}; ${remedy}`);
}

export class Issuer {
  readonly #folder: string;
  readonly #authority: Authority;
  readonly #trusted: readonly X509Certificate[];
  /** The authority's end. Nothing that it signs lasts longer. */
  readonly until: Date;

  private constructor(folder: string, authority: Authority, trusted: readonly X509Certificate[]) {
    this.#folder = folder;
    this.#authority = authority;
    this.#trusted = trusted;
    this.until = new X509Certificate(authority.certificate).validToDate;
  }

  /**
   * Throws a UsageError that says what to do when the folder has no usable authority. The
   * certificates that it issues go `into` that folder, or another.
   */
  static async load(folder: string, into = folder): Promise<Issuer> {
    const paths = pairIn(folder, "ca");
    for (const path of Object.values(paths)) {
      if (existsSync(path)) continue;
      throw new UsageError(
        `${path} is missing. Create a CA with \`parley certs init\`, or point --dir at its folder.`,
      );
    }
    try {
      const trusted = parseCertificates(decodeKeyFile(readFileSync(paths.certificate)));
      if (trusted.length === 0) throw new Error("no certificate found");
      const key = decodeKeyFile(readFileSync(paths.key));
      const authority = await readAuthority(ownerOfKey(trusted, key).toString(), key);
      return new Issuer(into, authority, trusted);
    } catch (cause) {
      const files = `${paths.certificate} and ${paths.key}`;
      throw new UsageError(`${files} cannot be used: ${reasonOf(cause)}.`);
    }
  }

  get daysLeft(): number {
    return (this.until.getTime() - Date.now()) / DAY_MS;
  }

  /** What the certificate `file`.crt says, or undefined if it is missing or damaged. */
  previous(file: string) {
    return attempt(() => {
      const certificate = new X509Certificate(readFileSync(pairIn(this.#folder, file).certificate));
      return {
        owner: certifiedNameOf(certificate),
        hosts: hostsOf(certificate.toString()),
        isTrusted: this.#trusted.some((one) => hasIssued(one, certificate)),
      };
    });
  }

  /** Writes `file`.crt and `file`.key. Returns their paths, and when the certificate ends. */
  async write(file: string, owner: Omit<CertifiedName, "cluster">, terms: Terms) {
    const before = this.previous(file);
    const cluster = before?.isTrusted ? before.owner?.cluster : undefined;
    if (cluster !== undefined && cluster !== this.#authority.cluster) {
      throw new UsageError(
        `${file}.crt is for cluster ${cluster}, but ca.key is for ${this.#authority.cluster}, ` +
          `which running nodes refuse. Create the new authority with --cluster ${cluster}.`,
      );
    }
    const validity = { fromMs: Date.now(), days: Math.min(terms.days, this.daysLeft) };
    const issued = await issue(this.#authority, owner, terms.hosts, validity);
    const paths = writePair(this.#folder, file, issued, terms.replace);
    return { ...paths, until: new X509Certificate(issued.certificate).validToDate };
  }
}
