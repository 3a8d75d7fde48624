// The bucket that holds files. People wait for it, so it fails soon instead of trying for minutes.
import type { BucketPort } from "@parley/chat/asked-node";
import { reasonOf } from "@parley/platform/errors";
import { ParleyError } from "@parley/protocol";
import type { FilesConfig } from "../config/buckets.ts";
import type { Bucket } from "./bucket.ts";

/** Less than a client gives a request, so that it hears the cause. */
const PIECE_MS_MAX = 8_000;

/** Loads and asks nothing until it is used. Each method rejects with BUCKET_FAILED. */
export function filesBucket(
  config: FilesConfig,
  onProblem?: (problem: string) => void,
): BucketPort {
  const location = config.bucket.replace(/\/?$/, "/");
  let opened: Promise<Bucket> | undefined;

  async function open(): Promise<Bucket> {
    const { Bucket } = await import("./bucket.ts");
    const access = { ...config, timeout: PIECE_MS_MAX / 1_000 };
    return await Bucket.open(location, access, { section: "files", patienceMs: 0 });
  }

  async function ask<T>(request: (bucket: Bucket) => Promise<T>, withinMs = PIECE_MS_MAX) {
    const late = Promise.withResolvers<never>();
    const silence = `${location} did not answer within ${withinMs / 1_000} s. Check the service and the network.`;
    const timer = setTimeout(() => late.reject(new Error(silence)), withinMs);
    try {
      opened ??= open();
      return await Promise.race([opened.then(request), late.promise]);
    } catch (cause) {
      // The keys are read again, in case they were replaced.
      opened = undefined;
      onProblem?.(reasonOf(cause));
      throw new ParleyError("BUCKET_FAILED", reasonOf(cause));
    } finally {
      clearTimeout(timer);
    }
  }

  return {
    location,
    put: (name, bytes) => ask((bucket) => bucket.put(name, bytes)),
    get: (name) => ask((bucket) => bucket.get(name)),
    // The largest file's listing has many pages.
    list: (prefix) => ask((bucket) => bucket.list(prefix), 3 * PIECE_MS_MAX),
    remove: (name) => ask(async (bucket) => void (await bucket.remove(name))),
  };
}
