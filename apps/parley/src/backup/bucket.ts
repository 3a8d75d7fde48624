// Backups in an S3-compatible bucket.
import { createHash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { type AWSHeaders, S3mini, S3ServiceError, type UploadPart } from "s3mini";
import * as v from "valibot";
import type { BackupConfig } from "../config/schema.ts";
import { codeOf } from "../platform/errors.ts";
import { type Credentials, findCredentials } from "./credentials.ts";
import type { Destination } from "./destination.ts";

const PART_BYTES_MIN = 5 * 1024 ** 2;
/** S3 allows 10,000. The rest is room for what encryption adds. */
const PARTS_MAX = 9_000;
const LISTED_MAX = 100_000;
const ATTEMPTS_MAX = 3;
const RETRY_MS = 500;
const TIMEOUT_SECONDS = 120;

/** By S3's error code or the HTTP status. The first match counts. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/TimeTooSkewed|RequestExpired/, "Set this machine's clock: it differs from the bucket's."],
  [/InvalidAccessKeyId|SignatureDoesNotMatch/, "Check the access key and its secret."],
  [/AuthorizationHeaderMalformed|^30/, "Check backup.region and backup.endpoint."],
  [/NoSuchBucket/, "Create the bucket, or correct its name."],
  [/Quota|StorageFull|EntityTooLarge|^(413|507)/, "Free up bucket space, or raise its quota."],
  [/^40[13]/, "Allow this key to list, read, write and delete there."],
];

const upload = v.object({ Key: v.string(), UploadId: v.string() });
const uploads = v.object({
  ListMultipartUploadsResult: v.object({ Upload: v.union([v.array(upload), upload]) }),
});

export type BucketAccess = Partial<
  Pick<BackupConfig, "endpoint" | "region" | "credentials_file" | "timeout">
>;

export function isBucket(location: string): boolean {
  return location.startsWith("s3://");
}

export class Bucket implements Destination {
  readonly #url: string;
  /** Empty, or ends with a slash. */
  readonly #prefix: string;
  readonly #timeoutMs: number;
  readonly #client: S3mini;

  /** `url` is s3://bucket/prefix. Reads the credentials anew, so they can be rotated. */
  static async open(url: string, access: BucketAccess = {}): Promise<Bucket> {
    return new Bucket(url, access, await findCredentials(access.credentials_file));
  }

  private constructor(url: string, access: BucketAccess, credentials: Credentials) {
    const { env } = process;
    const [, bucket, ...folders] = url.split("/").filter((part) => part !== "");
    if (bucket === undefined) throw new Error(`${url} has no bucket name. Use s3://bucket/prefix.`);
    const region = access.region || env.AWS_REGION || env.AWS_DEFAULT_REGION || "us-east-1";
    const named = access.endpoint || env.AWS_ENDPOINT_URL_S3 || env.AWS_ENDPOINT_URL;
    const origin = named?.replace(/\/$/, "") || `https://s3.${region}.amazonaws.com`;
    this.#prefix = folders.map((folder) => `${folder}/`).join("");
    this.#url = `s3://${bucket}/${this.#prefix}`;
    this.#timeoutMs = (access.timeout ?? TIMEOUT_SECONDS) * 1_000;
    this.#client = new S3mini({
      ...credentials,
      region,
      endpoint: `${origin}/${bucket}`,
      requestAbortTimeout: this.#timeoutMs,
      // The chat goes only where the operator said.
      fetch: (input, init) => fetch(input, { ...init, redirect: "manual" }),
    });
  }

  locate(name: string): string {
    return this.#url + name;
  }

  list(prefix: string): Promise<readonly string[]> {
    return this.#ask(async (s3) => {
      const objects = await s3.listObjects("/", this.#prefix + prefix, LISTED_MAX);
      if (objects === null) throw new S3ServiceError("", 404, "NoSuchBucket");
      return objects.map(({ Key }) => Key.slice(this.#prefix.length));
    });
  }

  async write(name: string, content: AsyncIterable<Uint8Array>, aboutBytes: number): Promise<void> {
    const key = this.#prefix + name;
    const partBytes = Math.max(PART_BYTES_MIN, Math.ceil(aboutBytes / PARTS_MAX));
    const id = await this.#ask((s3) => s3.getMultipartUploadId(key));
    try {
      const parts: UploadPart[] = [];
      for await (const { bytes, md5 } of partsOf(content, partBytes)) {
        // The signature does not cover the body.
        const checksum = { "content-md5": md5 } as AWSHeaders;
        const send = (s3: S3mini) =>
          s3.uploadPart(key, id, bytes, parts.length + 1, {}, undefined, checksum);
        parts.push(await this.#ask(send));
      }
      await this.#ask(async (s3) => {
        // S3 may report a failure in the body of a 200.
        const { etag } = await s3.completeMultipartUpload(key, id, parts);
        if (!etag) throw new S3ServiceError("", 500, "UploadNotCompleted");
      });
    } catch (cause) {
      // If this fails too, `removeDrafts` gets it later.
      await this.#client.abortMultipartUpload(key, id).catch(() => {});
      throw cause;
    }
  }

  /** Reads in ranges, so that each has its own timeout and retries. */
  async *read(name: string): AsyncIterable<Uint8Array> {
    const key = this.#prefix + name;
    const size = await this.#ask((s3) => s3.getContentLength(key));
    for (let from = 0; from < size; from += PART_BYTES_MIN) {
      const to = Math.min(size, from + PART_BYTES_MIN);
      yield await this.#ask(async (s3) => (await s3.getObjectRaw(key, false, from, to)).bytes());
    }
  }

  async remove(name: string): Promise<void> {
    await this.#ask((s3) => s3.deleteObject(this.#prefix + name));
  }

  async removeDrafts(namePrefix: string): Promise<void> {
    const prefix = this.#prefix + namePrefix;
    const found: unknown = await this.#ask((s3) =>
      s3.listMultipartUploads("/", "", "GET", { prefix }),
    );
    if (!v.is(uploads, found)) return;
    for (const { Key, UploadId } of [found.ListMultipartUploadsResult.Upload].flat()) {
      if (Key.startsWith(prefix)) await this.#ask((s3) => s3.abortMultipartUpload(Key, UploadId));
    }
  }

  /** Retries broken connections and server errors. */
  async #ask<T>(request: (s3: S3mini) => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await request(this.#client);
      } catch (error) {
        const cause = rootOf(error);
        const isFinal = cause instanceof S3ServiceError ? cause.status < 500 : isTimeout(cause);
        if (isFinal || attempt === ATTEMPTS_MAX) throw new Error(this.#explain(cause));
        await delay(attempt * RETRY_MS);
      }
    }
  }

  #explain(cause: unknown): string {
    const where = `${this.#url} at ${this.#client.endpoint.origin}`;
    if (isTimeout(cause)) {
      return `${where} did not answer within ${this.#timeoutMs / 1_000} s. Check the service and the network, or raise backup.timeout.`;
    }
    if (!(cause instanceof S3ServiceError)) {
      const code = codeOf(cause).slice(0, 100);
      const advice = /CERT|LEAF/.test(code)
        ? "Check its certificate and this machine's clock; for a private CA, set NODE_EXTRA_CA_CERTS."
        : "Check backup.endpoint, the service and the network.";
      return `${where} can't be reached (${code}). ${advice}`;
    }
    // The client reads the code only under one exact content type.
    const code = /<Code>(\w+)</.exec(cause.body ?? "")?.[1] ?? cause.code;
    const answer = `${cause.status} ${code}`.slice(0, 100);
    const advice = ADVICE.find(([pattern]) => pattern.test(answer))?.[1];
    return `${where} refused (${answer}). ${advice ?? "Check the bucket and its service."}`;
  }
}

function rootOf(error: unknown): unknown {
  return error instanceof Error && error.cause instanceof Error ? rootOf(error.cause) : error;
}

function isTimeout(error: unknown): boolean {
  return error instanceof Error && error.name === "TimeoutError";
}

/** Parts of equal size, as some services demand. Each is valid until the next is asked for. */
async function* partsOf(content: AsyncIterable<Uint8Array>, partBytes: number) {
  const part = new Uint8Array(partBytes);
  let filled = 0;
  let hash = createHash("md5");
  for await (let rest of content) {
    while (rest.length > 0) {
      if (filled === partBytes) {
        yield { bytes: part, md5: hash.digest("base64") };
        filled = 0;
        hash = createHash("md5");
      }
      const piece = rest.subarray(0, partBytes - filled);
      part.set(piece, filled);
      hash.update(piece);
      filled += piece.length;
      rest = rest.subarray(piece.length);
    }
  }
  yield { bytes: part.subarray(0, filled), md5: hash.digest("base64") };
}
