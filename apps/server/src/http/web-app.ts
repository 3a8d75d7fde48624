// Serves the built web app from memory. Under its policy the page connects only to the cluster's
// members, runs no inline script, and is never framed.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";

interface WebFile {
  readonly type: string;
  readonly bytes: Buffer;
  /** The compressed forms that the build made, the smallest first. */
  readonly packed: readonly { readonly encoding: string; readonly bytes: Buffer }[];
  readonly etag: string;
  /** Its name changes with its contents. */
  readonly isHashed: boolean;
}

const WEB_APP_FOLDER = fileURLToPath(new URL("../../../web/dist/", import.meta.url));

export function isWebAppBuilt(folder = WEB_APP_FOLDER): boolean {
  return existsSync(join(folder, "index.html"));
}

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".woff2": "font/woff2",
  ".json": "application/json",
  ".webmanifest": "application/manifest+json",
};
/** Browsers ask for Brotli only over HTTPS and on loopback. */
const ENCODINGS = [
  { encoding: "br", suffix: ".br" },
  { encoding: "gzip", suffix: ".gz" },
] as const;
/** Routes that the page handles itself. */
const PAGES =
  /^\/(?:r\/\d+(?:\/\d+)?\/?|join|password|sign-on|device|oauth\/v2\/authorize|admin(?:\/[a-z-]+(?:\/\d+)?)?|inbox|mentions|activity|threads|catch-up|later|direct)?$/;

export class WebApp {
  readonly #files: ReadonlyMap<string, WebFile>;
  readonly #page: WebFile;

  private constructor(files: ReadonlyMap<string, WebFile>, page: WebFile) {
    this.#files = files;
    this.#page = page;
  }

  /** Undefined when it was not built. */
  static load(folder = WEB_APP_FOLDER): WebApp | undefined {
    if (!isWebAppBuilt(folder)) return undefined;
    const files = new Map<string, WebFile>();
    for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
      const type = TYPES[extname(name)];
      if (type === undefined) continue;
      const file = join(folder, name);
      const bytes = readFileSync(file);
      const path = `/${name.replaceAll("\\", "/")}`;
      files.set(path, {
        type,
        bytes,
        packed: ENCODINGS.filter(({ suffix }) => existsSync(file + suffix)).map(
          ({ encoding, suffix }) => ({ encoding, bytes: readFileSync(file + suffix) }),
        ),
        etag: `"${createHash("sha256").update(bytes).digest("base64url").slice(0, 22)}"`,
        isHashed: path.startsWith("/assets/"),
      });
    }
    const page = files.get("/index.html");
    files.delete("/index.html");
    return page === undefined ? undefined : new WebApp(files, page);
  }

  /** Whether it is the page or one of its files. */
  has(path: string): boolean {
    return PAGES.test(path) || this.#files.has(path);
  }

  /** Answers a GET or HEAD for a path that it has. */
  answer(
    request: IncomingMessage,
    response: ServerResponse,
    path: string,
    connectSources: readonly string[],
  ): void {
    const isPage = PAGES.test(path);
    const file = (isPage ? undefined : this.#files.get(path)) ?? this.#page;
    const cache = file.isHashed ? "public, max-age=31536000, immutable" : "no-cache";
    response.setHeader("cache-control", cache);
    response.setHeader("content-type", file.type);
    response.setHeader("x-content-type-options", "nosniff");
    response.setHeader("referrer-policy", "no-referrer");
    response.setHeader("cross-origin-opener-policy", "same-origin");
    response.setHeader("cross-origin-resource-policy", "same-origin");
    response.setHeader("vary", "accept-encoding");
    response.setHeader("content-security-policy", policyFor(isPage ? connectSources : []));
    // The page has no ETag, because its policy changes with the cluster's members.
    if (!isPage && request.headers["if-none-match"] === file.etag) {
      response.writeHead(304).end();
      return;
    }
    if (!isPage) response.setHeader("etag", file.etag);
    const taken = String(request.headers["accept-encoding"] ?? "").split(/\W+/);
    const packed = file.packed.find(({ encoding }) => taken.includes(encoding));
    const body = (packed ?? file).bytes;
    if (packed !== undefined) response.setHeader("content-encoding", packed.encoding);
    response.setHeader("content-length", body.length);
    response.writeHead(200);
    response.end(request.method === "HEAD" ? undefined : body);
  }
}

function policyFor(connectSources: readonly string[]): string {
  const members = ["'self'", ...connectSources.filter((one) => one.startsWith("http"))].join(" ");
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self' blob:",
    `media-src blob: ${members}`,
    `frame-src ${members}`,
    "font-src 'self'",
    "manifest-src 'self'",
    "worker-src 'self'",
    `connect-src ${["'self'", ...connectSources].join(" ")}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join("; ");
}
