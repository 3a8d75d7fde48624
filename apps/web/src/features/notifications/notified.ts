// Remembers which messages have notified. Tabs and the service worker share the list.
export const NOTIFIED_CACHE = "parley-notified";
/** Of the notification that says why no others will come. */
export const STOPPED_TAG = "stopped";
const KEY = "/notified";
const TAGS_MAX = 500;

/** On iOS every browser is. It must show each push, and can't take a notification back at once. */
export function isSafari(): boolean {
  return /AppleWebKit(?!.*Chrome)/.test(navigator.userAgent);
}

/** Runs `show` while no tab or worker does. `isFirst` is true once per tag. */
export async function inTurn(tag: string, show: (isFirst: boolean) => unknown): Promise<void> {
  let hasRun = false;
  const run = async () => {
    hasRun = true;
    // If storage fails, a repeat is better than silence.
    await show(await claim(tag).catch(() => true));
  };
  await navigator.locks?.request(NOTIFIED_CACHE, run).catch(console.warn);
  if (!hasRun) await run();
}

async function claim(tag: string): Promise<boolean> {
  const cache = await caches.open(NOTIFIED_CACHE);
  const tags: string[] = (await (await cache.match(KEY))?.json()) ?? [];
  if (tags.includes(tag)) return false;
  await cache.put(KEY, new Response(JSON.stringify([...tags, tag].slice(-TAGS_MAX))));
  return true;
}

/**
 * Closes notifications and ends pushes after a sign-out, even one that no server heard of. That
 * stops the servers' last push too, so with `mustTell` the worker says it in their place.
 */
export async function forgetNotifications(mustTell: boolean): Promise<void> {
  const registration = await navigator.serviceWorker?.getRegistration();
  if (registration === undefined) return;
  for (const shown of await registration.getNotifications()) {
    // Another tab may have just asked for this one.
    if (shown.tag !== STOPPED_TAG) shown.close();
  }
  if (mustTell) registration.active?.postMessage({ signedOut: true });
  const subscription = await registration.pushManager?.getSubscription();
  await Promise.all([subscription?.unsubscribe(), caches.delete(NOTIFIED_CACHE)]);
}
