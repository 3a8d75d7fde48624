// Caches the page and its assets, so that a reload works when the node that served it is dead. It
// also shows pushes and handles clicks on them. Chat traffic uses WebSockets and bypasses it.
import { inTurn, NOTIFIED_CACHE, STOPPED_TAG } from "./features/notifications/notified.ts";
import { notifications as texts } from "./text/english/notifications.ts";
import { lineOf } from "./ui/markdown/blocks.ts";

declare const self: ServiceWorkerGlobalScope;

interface Build {
  readonly version: string;
  /** Paths of the hashed files. */
  readonly files: readonly string[];
}

/**
 * What servers push. `room` is empty in a conversation, and `text` if the user hides it. A notice
 * of why pushes stop comes from room 0, with its title as the author.
 */
interface Pushed {
  readonly roomId: number;
  readonly seq: number;
  readonly threadRootSeq: number;
  readonly author: string;
  readonly room: string;
  readonly isGroup: boolean;
  readonly text: string;
  /** A notice during "do not disturb". */
  readonly isQuiet?: boolean;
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

type Handled =
  | "install"
  | "activate"
  | "message"
  | "push"
  | "pushsubscriptionchange"
  | "notificationclick";

/** Keeps the worker alive until `handle` is done. */
function on<Type extends Handled>(
  type: Type,
  handle: (event: ServiceWorkerGlobalScopeEventMap[Type]) => Promise<unknown>,
): void {
  self.addEventListener(type, (event) => event.waitUntil(handle(event)));
}

on("install", async () => {
  const cache = await caches.open(CACHE);
  const all = [SHELL, ...SMALL_FILES, ...build.files];
  await cache.addAll(all.map((path) => new Request(path, { cache: "no-cache" })));
  await self.skipWaiting();
});

on("activate", async () => {
  const current = [CACHE, NODES_CACHE, NOTIFIED_CACHE];
  const old = (await caches.keys()).filter((name) => !current.includes(name));
  // Open tabs still load parts of the previous version, whose cache comes last.
  await Promise.all(old.slice(0, -1).map((name) => caches.delete(name)));
  await self.clients.claim();
});

/** The page reports a sign-out, or the current nodes, for the next load's policy. */
on("message", async ({ data }) => {
  if (data?.signedOut === true) {
    return await showStopped(texts["notification.signedOut"], texts["notification.signIn"]);
  }
  const cache = await caches.open(NODES_CACHE);
  if (areOrigins(data?.nodes)) await cache.put(NODES_KEY, new Response(JSON.stringify(data.nodes)));
});

on("push", async ({ data }) => {
  if (data === null) return;
  const pushed: Pushed = data.json();
  const tag = `${pushed.roomId}:${pushed.seq}`;
  await inTurn(tag, (isFirst) => showPush(pushed, tag, isFirst));
});

/** The browser has dropped the subscription. Only a page has the token to register another. */
on("pushsubscriptionchange", async () => {
  await showStopped(texts["notification.stopped"], texts["notification.reopen"]);
  // A tab that isn't frozen subscribes again, and closes that notification.
  const tabs = await self.clients.matchAll({ type: "window" });
  for (const tab of tabs) tab.postMessage({ resubscribe: true });
});

/** Opens the message in the most recently focused tab, or in a new one. */
on("notificationclick", async ({ notification }) => {
  notification.close();
  const { path } = notification.data as { readonly path: string };
  const [tab] = await self.clients.matchAll({ type: "window" });
  tab?.postMessage({ open: path });
  await (tab?.focus() ?? self.clients.openWindow(path));
});

self.addEventListener("fetch", (event) => {
  const { request } = event;
  const url = new URL(request.url);
  if (request.method !== "GET" || url.origin !== self.location.origin) return;
  if (PAGES.test(url.pathname)) {
    if (request.mode === "navigate") event.respondWith(page(request));
  } else if (url.pathname.startsWith("/assets/") || SMALL_FILES.includes(url.pathname)) {
    event.respondWith(file(request));
  }
});

/**
 * Browsers revoke a subscription whose pushes show nothing. So a repeat silently replaces its
 * notification, or closes at once if that was dismissed.
 */
async function showPush(pushed: Pushed, tag: string, isFirst: boolean): Promise<void> {
  const { registration, clients } = self;
  const { roomId, seq, threadRootSeq, text } = pushed;
  const isFocused = (await clients.matchAll({ type: "window" })).some(({ focused }) => focused);
  const isNews = isFirst && !isFocused;
  // Safari makes no exception for a focused page, and does not replace by tag.
  const isSafari = /AppleWebKit(?!.*Chrome)/.test(navigator.userAgent);
  if (isFocused && !isSafari) return;
  const thread = threadRootSeq ? `?thread=${threadRootSeq}` : "";
  const [earlier] = await registration.getNotifications({ tag });
  if (isSafari) earlier?.close();
  await registration.showNotification(titleOf(pushed), {
    body: lineOf(text) || texts["notification.hidden"],
    tag,
    icon: "/icon.png",
    silent: !isNews || pushed.isQuiet === true,
    data: { path: roomId === 0 ? "/" : `/r/${roomId}/${seq}${thread}` },
  });
  if (isNews || earlier !== undefined) return;
  for (const shown of await registration.getNotifications({ tag })) shown.close();
}

/** Says why no more notifications will come, unless the page is there to be seen. */
async function showStopped(title: string, body: string): Promise<void> {
  const tabs = await self.clients.matchAll({ type: "window" });
  if (Notification.permission !== "granted" || tabs.some(({ focused }) => focused)) return;
  const options = { body, tag: STOPPED_TAG, icon: "/icon.png", data: { path: "/" } };
  await self.registration.showNotification(title, options);
}

function titleOf(pushed: Pushed): string {
  if (pushed.room === "" && !pushed.isGroup) return pushed.author;
  const pattern = texts[pushed.isGroup ? "notification.group" : "notification.title"];
  // Isolates keep a right-to-left name from reordering the title.
  return pattern.replace(/\{(\w+)\}/g, (_, slot: "author" | "room") =>
    /[\u0590-\uffff]/.test(pushed[slot]) ? `\u2068${pushed[slot]}\u2069` : pushed[slot],
  );
}

async function file(request: Request): Promise<Response> {
  const cache = await caches.open(CACHE);
  return (await cache.match(request)) ?? (await caches.match(request)) ?? fetch(request);
}

/** The cached page, with the current nodes in its policy. */
async function page(request: Request): Promise<Response> {
  const cache = await caches.open(CACHE);
  const shell = await cache.match(SHELL);
  if (shell === undefined) return fetch(request);
  const headers = new Headers(shell.headers);
  const policy = headers.get("content-security-policy") ?? "";
  const nodes: unknown = await (await caches.match(NODES_KEY, { cacheName: NODES_CACHE }))?.json();
  if (areOrigins(nodes) && nodes.length > 0) {
    // Matches the policy that nodes serve.
    const sources = nodes.flatMap((origin) => [origin, origin.replace(/^http/, "ws")]);
    const directive = `connect-src 'self' ${sources.join(" ")}`;
    headers.set("content-security-policy", policy.replace(/connect-src [^;]*/, directive));
  }
  return new Response(shell.body, { status: 200, headers });
}

/** Accepts origins only, so that no value can end a policy directive. */
function areOrigins(nodes: unknown): nodes is readonly string[] {
  if (!Array.isArray(nodes) || nodes.length > NODES_MAX) return false;
  return nodes.every(
    (one) => typeof one === "string" && /^https?:\/\/[\w.[\]:-]{1,255}$/.test(one),
  );
}
