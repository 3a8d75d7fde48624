// Caches the page and its assets, so that a reload works when the node that served it is dead. It
// also handles clicks on notifications. Chat traffic uses WebSockets and bypasses it.
export {};

declare const self: ServiceWorkerGlobalScope;

interface Build {
  readonly version: string;
  /** Paths of the hashed files. */
  readonly files: readonly string[];
}

const build = JSON.parse("__PARLEY_BUILD__") as Build;
const CACHE = `parley-page-${build.version}`;
/** Node origins, kept across versions. */
const NODES_CACHE = "parley-nodes";
const NODES_KEY = "/nodes";
const SHELL = "/";
/** The page's routes. Other paths, such as `/metrics`, go to the node. */
const PAGES = /^\/(?:r\/\d+(?:\/\d+)?\/?|join|password)?$/;
const SMALL_FILES = ["/icon.svg", "/icon.png", "/icon-unread.svg", "/manifest.webmanifest"];
const NODES_MAX = 64;

self.addEventListener("install", (event) => {
  event.waitUntil(
    (async () => {
      const cache = await caches.open(CACHE);
      const all = [SHELL, ...SMALL_FILES, ...build.files];
      await cache.addAll(all.map((path) => new Request(path, { cache: "no-cache" })));
      await self.skipWaiting();
    })(),
  );
});

self.addEventListener("activate", (event) => {
  event.waitUntil(
    (async () => {
      const old = (await caches.keys()).filter((name) => name !== CACHE && name !== NODES_CACHE);
      await Promise.all(old.map((name) => caches.delete(name)));
      await self.clients.claim();
    })(),
  );
});

/** The page reports the current nodes, for the next load's policy. */
self.addEventListener("message", (event) => {
  const data: unknown = event.data;
  if (!isNodes(data)) return;
  event.waitUntil(
    caches.open(NODES_CACHE).then((cache) => cache.put(NODES_KEY, Response.json(data.nodes))),
  );
});

/** Opens the message in the most recently focused tab, or in a new one. */
self.addEventListener("notificationclick", (event) => {
  const { notification } = event;
  notification.close();
  const { path } = notification.data as { readonly path: string };
  event.waitUntil(
    (async () => {
      const [tab] = await self.clients.matchAll({ type: "window" });
      if (tab === undefined) {
        await self.clients.openWindow(path);
        return;
      }
      tab.postMessage({ open: path });
      await tab.focus();
    })(),
  );
});

self.addEventListener("fetch", (event) => {
  const { request } = event;
  const url = new URL(request.url);
  if (request.method !== "GET" || url.origin !== self.location.origin) return;
  if (PAGES.test(url.pathname)) {
    if (request.mode === "navigate") event.respondWith(page(request));
  } else if (build.files.includes(url.pathname) || SMALL_FILES.includes(url.pathname)) {
    event.respondWith(file(request));
  }
});

async function file(request: Request): Promise<Response> {
  const cache = await caches.open(CACHE);
  return (await cache.match(request)) ?? fetch(request);
}

/** The cached page, with the current nodes in its policy. */
async function page(request: Request): Promise<Response> {
  const cache = await caches.open(CACHE);
  const shell = await cache.match(SHELL);
  if (shell === undefined) return fetch(request);
  const headers = new Headers(shell.headers);
  const policy = headers.get("content-security-policy") ?? "";
  const nodes = await knownNodes();
  if (nodes.length > 0) {
    const dials = ["'self'", ...nodes.flatMap(connectSources)].join(" ");
    headers.set(
      "content-security-policy",
      policy.replace(/connect-src [^;]*/, `connect-src ${dials}`),
    );
  }
  return new Response(shell.body, { status: 200, headers });
}

async function knownNodes(): Promise<readonly string[]> {
  const cache = await caches.open(NODES_CACHE);
  const stored: unknown = await (await cache.match(NODES_KEY))?.json();
  return isNodes({ nodes: stored }) ? (stored as string[]) : [];
}

/** Matches the policy that nodes serve. */
function connectSources(origin: string): readonly string[] {
  return [origin, origin.replace(/^http/, "ws")];
}

/** Accepts origins only, so that no value can end a policy directive. */
function isNodes(data: unknown): data is { readonly nodes: readonly string[] } {
  if (typeof data !== "object" || data === null || !("nodes" in data)) return false;
  const { nodes } = data;
  if (!Array.isArray(nodes) || nodes.length > NODES_MAX) return false;
  return nodes.every(
    (node) => typeof node === "string" && /^https?:\/\/[\w.[\]:-]{1,255}$/.test(node),
  );
}
