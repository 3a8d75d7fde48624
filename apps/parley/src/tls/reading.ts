// Reads and validates a node's certificate files.
import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { isIP } from "node:net";
import { attempt, reasonOf } from "../platform/errors.ts";
import { type CertifiedName, certifiedNameOf, describeName } from "./certified-name.ts";

/** Files that cannot be used; the message names the file, what is wrong with it and what to do. */
export class CertificateError extends Error {
  override readonly name = "CertificateError";
}

/** Absolute paths. */
export interface TlsFiles {
  /** The authority of the cluster; several certificates while one replaces another. */
  readonly ca: string;
  /** This node's certificate, followed by any intermediates. */
  readonly cert: string;
  readonly key: string;
}

export interface TlsMaterial {
  /** PEM. */
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  /** Whom the certificate names. */
  readonly own: CertifiedName;
  readonly expiresAtMs: number;
  readonly warnings: readonly string[];
}

const FILE_BYTES_MAX = 256 * 1024;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g;
const CERTIFICATES_MAX = 32;

function readPem(file: string, what: string): string {
  try {
    const { size } = statSync(file);
    if (size > FILE_BYTES_MAX) throw new Error(`it is ${size} bytes`);
    return readFileSync(file, "utf8");
  } catch (cause) {
    throw new CertificateError(`${file}: ${what} cannot be read (${reasonOf(cause)})`);
  }
}

function certificatesIn(file: string, pem: string): readonly X509Certificate[] {
  const parts = (pem.match(CERTIFICATE) ?? []).slice(0, CERTIFICATES_MAX);
  if (parts.length === 0) throw new CertificateError(`${file}: no certificate found`);
  const certificates = attempt(() => parts.map((part) => new X509Certificate(part)));
  if (certificates !== undefined) return certificates;
  throw new CertificateError(`${file}: contains a damaged certificate`);
}

export function day(date: Date): string {
  return date.toISOString().slice(0, 10);
}

/** Why a certificate is not valid at `nowMs`, if it isn't. */
export function untimely(certificate: X509Certificate, nowMs: number): string | undefined {
  const { validFromDate, validToDate } = certificate;
  const asOf = `and this machine's clock says ${day(new Date(nowMs))}`;
  if (nowMs < validFromDate.getTime()) {
    return `is not valid before ${validFromDate.toISOString()}, ${asOf}`;
  }
  if (nowMs > validToDate.getTime()) return `expired on ${validToDate.toISOString()}, ${asOf}`;
  return undefined;
}

export function issuerOf(certificate: X509Certificate): string {
  return certificate.issuer.split("\n").join(", ");
}

function isVouchedFor(chain: readonly X509Certificate[], ca: readonly X509Certificate[]): boolean {
  let at = chain[0];
  for (let links = 0; at !== undefined && links < CERTIFICATES_MAX; links += 1) {
    const child = at;
    const vouches = (one: X509Certificate) => child.checkIssued(one) && child.verify(one.publicKey);
    if (ca.some(vouches)) return true;
    at = chain.slice(1).find((one) => one !== child && vouches(one));
  }
  return false;
}

export interface ExpectedOwner {
  readonly nodeId: number;
  /** As clients dial it. The certificate should name it. */
  readonly host: string;
}

function hostWarning(certificate: X509Certificate, host: string): readonly string[] {
  // A joining server learns its host later.
  if (host === "") return [];
  const names = isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host);
  if (names !== undefined) return [];
  return [
    `the certificate does not name ${host}: clients that connect to that host will reject it`,
  ];
}

function keyWarning(file: string): readonly string[] {
  const { mode, uid } = statSync(file);
  // Kubernetes and Debian share a key of root's with a service through its group.
  if ((mode & (uid === process.geteuid?.() ? 0o077 : 0o037)) === 0) return [];
  return [`${file} is readable by other users: chmod 600 it`];
}

export function readTlsMaterial(files: TlsFiles, owner: ExpectedOwner, nowMs: number): TlsMaterial {
  const ca = readPem(files.ca, "the cluster's authority");
  const cert = readPem(files.cert, `the certificate of node ${owner.nodeId}`);
  const key = readPem(files.key, `the key of node ${owner.nodeId}`);
  const authorities = certificatesIn(files.ca, ca);
  const chain = certificatesIn(files.cert, cert);
  const own = chain[0];
  if (own === undefined) throw new CertificateError(`${files.cert}: no certificate found`);
  const name = certifiedNameOf(own);
  if (name?.role !== "node" || name.name !== String(owner.nodeId)) {
    const whose = name === undefined ? "no Parley node" : describeName(name);
    throw new CertificateError(
      `${files.cert}: it names ${whose}, but this is node ${owner.nodeId}; create one with \`parley certs node ${owner.nodeId}\``,
    );
  }
  const late = untimely(own, nowMs);
  if (late !== undefined) {
    throw new CertificateError(
      `${files.cert}: the certificate ${late}; renew it with \`parley certs node ${owner.nodeId} --config FILE --replace\``,
    );
  }
  if (!isVouchedFor(chain, authorities)) {
    throw new CertificateError(
      `${files.cert}: it was issued by "${issuerOf(own)}", which is not the authority in ${files.ca}: ` +
        "they belong to different clusters, or one of them was recreated",
    );
  }
  const fits = attempt(() => own.checkPrivateKey(createPrivateKey(key)));
  if (fits === undefined) {
    throw new CertificateError(`${files.key}: no usable private key found`);
  }
  if (!fits) throw new CertificateError(`${files.key}: the key does not match ${files.cert}`);
  const warnings = [...hostWarning(own, owner.host), ...keyWarning(files.key)];
  return { ca, cert, key, own: name, expiresAtMs: own.validToDate.getTime(), warnings };
}
