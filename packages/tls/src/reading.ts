// Reads and validates a node's certificate files.
import { createPrivateKey, type X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { isIP } from "node:net";
import type { TlsFiles } from "@parley/config";
import { attempt, reasonOf } from "@parley/platform/errors";
import { decodeKeyFile } from "@parley/protocol/text-files";
import { type CertifiedName, certifiedNameOf, describeName } from "./certified-name.ts";
import { inOneLine, isEarly, issuersOf, parseCertificates, untimely } from "./chain.ts";

/** Files that cannot be used; the message names the file, what is wrong with it and what to do. */
export class CertificateError extends Error {
  override readonly name: string = "CertificateError";
}

/** A certificate is not valid yet. That passes by itself, at the latest once the clock is set. */
export class ClockError extends CertificateError {
  override readonly name = "ClockError";
}

/** One certificate of a node's chain. */
export interface Link {
  readonly certificate: X509Certificate;
  /** For messages: its file, and which one it is. */
  readonly title: string;
  /** What to do about its end. */
  readonly remedy: string;
}

export interface TlsMaterial {
  /** PEM. */
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  /** Whom the certificate names. */
  readonly own: CertifiedName;
  /** The node's certificate, then the authorities that it depends on. */
  readonly chain: readonly Link[];
  /** When the first of them ends. */
  readonly expiresAtMs: number;
  readonly warnings: readonly string[];
}

const FILE_BYTES_MAX = 256 * 1024;

function readPem(file: string, what: string): string {
  try {
    const { size } = statSync(file);
    if (size > FILE_BYTES_MAX) throw new Error(`it is ${size} bytes`);
    return decodeKeyFile(readFileSync(file));
  } catch (cause) {
    throw new CertificateError(`${file}: ${what} cannot be read (${reasonOf(cause)})`);
  }
}

function certificatesIn(file: string, pem: string): readonly X509Certificate[] {
  const certificates = attempt(() => parseCertificates(pem));
  if (certificates?.length === 0) throw new CertificateError(`${file}: no certificate found`);
  if (certificates !== undefined) return certificates;
  throw new CertificateError(`${file}: contains a damaged certificate`);
}

function ownLink(file: string, certificate: X509Certificate, nodeId: number): Link {
  const remedy = `renew it with \`parley certs node ${nodeId} --replace\` where ca.key is`;
  return { certificate, title: `${file}: the certificate`, remedy };
}

function authorityLink(file: string, certificate: X509Certificate): Link {
  const title = `${file}: the authority "${inOneLine(certificate.subject)}"`;
  return { certificate, title, remedy: "replace it as docs/operating/secure.md describes" };
}

/** What keeps others from accepting this chain at `nowMs`, if anything does. */
export function lapseOf(chain: readonly Link[], nowMs: number): CertificateError | undefined {
  // From the root down: renewing a certificate is no use under an expired authority.
  for (const { certificate, title, remedy } of chain.toReversed()) {
    const why = untimely(certificate, nowMs);
    if (why === undefined) continue;
    if (!isEarly(certificate, nowMs)) return new CertificateError(`${title} ${why}; ${remedy}`);
    return new ClockError(`${title} ${why}; the clock is probably behind, so check NTP`);
  }
  return undefined;
}

export interface ExpectedOwner {
  readonly nodeId: number;
  /** As clients dial it. The certificate should name it. */
  readonly host: string;
}

export function namesHost(certificate: X509Certificate, host: string): boolean {
  return (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined;
}

function hostWarning(certificate: X509Certificate, host: string): readonly string[] {
  // A joining server learns its host later.
  if (host === "" || namesHost(certificate, host)) return [];
  return [
    `the certificate does not name ${host}: clients that connect to that host will reject it`,
  ];
}

function keyWarning(file: string): readonly string[] {
  // Windows has access lists instead, and reports every file as open to all.
  if (process.platform === "win32") return [];
  const { mode, uid } = statSync(file);
  // Kubernetes and Debian share a key of root's with a service through its group.
  if ((mode & (uid === process.geteuid?.() ? 0o077 : 0o037)) === 0) return [];
  return [`${file} is readable by other users: chmod 600 it`];
}

/** Throws a CertificateError for files that cannot be used at `nowMs`. */
export function readTlsMaterial(files: TlsFiles, owner: ExpectedOwner, nowMs: number): TlsMaterial {
  const ca = readPem(files.ca, "the cluster's authority");
  const cert = readPem(files.cert, `the certificate of node ${owner.nodeId}`);
  const key = readPem(files.key, `the key of node ${owner.nodeId}`);
  const authorities = certificatesIn(files.ca, ca);
  const [own, ...intermediates] = certificatesIn(files.cert, cert);
  if (own === undefined) throw new CertificateError(`${files.cert}: no certificate found`);
  const name = certifiedNameOf(own);
  if (name?.role !== "node" || name.name !== String(owner.nodeId)) {
    const whose = name === undefined ? "no Parley node" : describeName(name);
    throw new CertificateError(
      `${files.cert}: it names ${whose}, but this is node ${owner.nodeId}; create one with \`parley certs node ${owner.nodeId}\``,
    );
  }
  const issuers = issuersOf(own, intermediates, authorities, nowMs);
  if (issuers === undefined) {
    throw new CertificateError(
      `${files.cert}: it was issued by "${inOneLine(own.issuer)}", which is not the authority in ${files.ca}: ` +
        "they belong to different clusters, or one of them was recreated",
    );
  }
  const fits = attempt(() => own.checkPrivateKey(createPrivateKey(key)));
  if (fits === undefined) {
    throw new CertificateError(`${files.key}: no usable private key found`);
  }
  if (!fits) throw new CertificateError(`${files.key}: the key does not match ${files.cert}`);
  const chain = [
    ownLink(files.cert, own, owner.nodeId),
    ...issuers.map((one) => authorityLink(authorities.includes(one) ? files.ca : files.cert, one)),
  ];
  const lapse = lapseOf(chain, nowMs);
  if (lapse !== undefined) throw lapse;
  const expiresAtMs = Math.min(...chain.map((link) => link.certificate.validToDate.getTime()));
  const warnings = [...hostWarning(own, owner.host), ...keyWarning(files.key)];
  return { ca, cert, key, own: name, chain, expiresAtMs, warnings };
}
