// The browser's subscription is replaced by one at the test's own push service, and DevTools hands
// the worker what that service received.
import { chromium } from "playwright-core";
import { describe, type TestContext, test } from "vitest";
import { until } from "../../harness/dev-cluster.ts";
import { ALLOW_LOOPBACK, pushCluster, TestPushService } from "../../harness/push-service.ts";
import {
  CHROMIUM_ARGS,
  hasNoViolations,
  isReadable,
  type Person,
  WHOLE_CHROMIUM,
} from "../chromium.ts";
import { stage as shared } from "../parallel.ts";
import { sdkPerson } from "../sdk-person.ts";
import { Stage } from "../stage.ts";
import { say } from "../steps/composer.ts";
import { chooseOption, openAccount } from "../steps/shell.ts";

const SLOW = { tags: "slow" };
const SWITCH = "Notify me when Parley is closed";
const LOOPBACK_ONLY = "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1";

/** Runs in the page. */
function replacePushManager(service: { origin: string; p256dh: number[]; auth: number[] }): void {
  if (!isSecureContext) return;
  const getSubscription = async () =>
    localStorage.getItem("endpoint") && {
      endpoint: localStorage.endpoint,
      getKey: (name: "p256dh" | "auth") => new Uint8Array(service[name]).buffer,
      unsubscribe: async () => localStorage.removeItem("endpoint"),
    };
  const subscribe = async ({ applicationServerKey }: PushSubscriptionOptionsInit) => {
    if (localStorage.isBroken) throw new DOMException("push service error", "AbortError");
    localStorage.endpoint = `${service.origin}/${crypto.randomUUID()}`;
    localStorage.serverKey = applicationServerKey;
    return await getSubscription();
  };
  Object.assign(PushManager.prototype, { getSubscription, subscribe });
}

/** `deliver` resolves when the worker is done. */
async function workerOf({ context, page }: Person, origin: string) {
  const worker = context.serviceWorkers()[0] ?? (await context.waitForEvent("serviceworker"));
  const session = await context.newCDPSession(page);
  let registrationId = "";
  session.on("ServiceWorker.workerRegistrationUpdated", ({ registrations }) => {
    registrationId ||=
      registrations.find(({ scopeURL }) => scopeURL === `${origin}/`)?.registrationId ?? "";
  });
  await session.send("ServiceWorker.enable");
  await until(() => registrationId !== "", "the worker's registration");
  await worker.evaluate(`void (PushEvent.prototype.waitUntil = function (work) {
    ExtendableEvent.prototype.waitUntil.call(this, work.then(() => { self.isDone = true; }));
  })`);
  const deliver = async ({ payload: data }: { payload: string }) => {
    await worker.evaluate("self.isDone = false");
    await session.send("ServiceWorker.deliverPushMessage", { origin, registrationId, data });
    await until(() => worker.evaluate("self.isDone"), "the worker to handle the push");
  };
  const each = (code: string) =>
    worker.evaluate(`registration.getNotifications().then((all) => all.map((one) => ${code}))`);
  return { worker, deliver, each, shown: () => each('one.title + ": " + one.body') };
}

/** Zoe has written in #porch, and by default accepted the offer that followed. */
async function scene({ onTestFinished }: TestContext, settings = ALLOW_LOOPBACK, accepts = true) {
  const args = [...CHROMIUM_ARGS, LOOPBACK_ONLY];
  const browser = await chromium.launch({ executablePath: WHOLE_CHROMIUM ?? "", args });
  onTestFinished(() => browser.close());
  const service = await TestPushService.start(onTestFinished);
  const stage = new Stage();
  await stage.open(await pushCluster(1, settings, onTestFinished));
  const [zoe, yan] = [await sdkPerson(stage.cluster, "zoe"), await sdkPerson(stage.cluster, "yan")];
  for (const client of [zoe, yan]) onTestFinished(() => client.close());
  await yan.call("updateProfile", { displayName: "Yan Li" });
  const roomId = await stage.enter(yan, "porch");
  const person = await stage.browserOf(zoe, { room: "porch", browser, hasWorker: true });
  const { context, page } = person;
  const { origin, keys } = service;
  const address = { origin, p256dh: [...keys.p256dh], auth: [...keys.auth] };
  await context.addInitScript(replacePushManager, address);
  await page.evaluate(replacePushManager, address);
  await say(page, "back soon");
  await page.getByText("even when Parley is closed?").waitFor();
  await context.grantPermissions(["notifications"]);
  if (accepts) await page.getByRole("button", { name: "Turn on notifications" }).click();
  const home = stage.originOf(1);
  const saved = async () => (await zoe.call("getPush", {})).subscription;
  const write = (body: string) => yan.send(roomId, body);
  return { ...(await workerOf(person, home)), person, page, home, service, roomId, saved, write };
}

describe.skipIf(WHOLE_CHROMIUM === undefined)(
  "push",
  { timeout: 300_000, concurrent: true },
  () => {
    test("a mention notifies once with the page closed, and leads to the message", async (context) => {
      const { expect } = context;
      const { page, service, roomId, saved, write, deliver, shown, each, worker } =
        await scene(context);
      await expect.poll(saved).toBeDefined();
      const serverKey = await page.evaluate(() => localStorage.serverKey);
      await page.goto("about:blank");
      await write("chatter");
      await write("@zoe **lunch**?");
      const push = await service.arrival("@zoe **lunch**?");
      expect(service.received.map(({ signer }) => signer?.join())).toEqual([serverKey]);
      await deliver(push);
      await expect.poll(() => each("one.silent")).toEqual([false]);
      await deliver(push);
      await expect.poll(shown).toEqual(["Yan Li in #porch: @zoe lunch?"]);
      // Only a real click may open a window.
      await each(`(
        clients.openWindow = async (path) => { self.opened = path; },
        dispatchEvent(new NotificationEvent("notificationclick", { notification: one }))
      )`);
      await expect.poll(() => worker.evaluate("self.opened")).toBe(`/r/${roomId}/3`);
      await expect.poll(shown).toEqual([]);
      await deliver(push);
      await expect.poll(shown).toEqual([]);
    });

    test(
      "settings reach the servers, hidden text stays there, and signing out clears everything",
      SLOW,
      async (context) => {
        const { expect } = context;
        const { person, page, home, service, saved, write, deliver, shown } = await scene(
          context,
          ALLOW_LOOPBACK,
          false,
        );
        await openAccount(page);
        await page.getByLabel(SWITCH).check();
        await page.locator(".notify-prompt").waitFor({ state: "detached" });
        await chooseOption(page.getByLabel("Do not disturb"), "For 1 hour");
        await expect.poll(async () => (await saved())?.quietUntilMs).toBeGreaterThan(Date.now());
        await page.getByLabel(SWITCH).uncheck();
        await expect.poll(saved).toBeUndefined();
        await page.getByLabel(SWITCH).check();
        await chooseOption(page.getByLabel("Do not disturb"), "Off");
        await chooseOption(page.getByLabel("Notify me about"), "All messages");
        await page.getByLabel("Show message text").uncheck();
        await expect
          .poll(saved)
          .toMatchObject({ allMessages: true, hideText: true, quietUntilMs: 0 });
        await isReadable(page, "the push settings");
        await page.goto("about:blank");
        await write("a secret");
        const push = await service.arrival("");
        expect(push.payload).not.toContain("secret");
        await deliver(push);
        await expect.poll(shown).toEqual(["Yan Li in #porch: New message"]);
        await page.goto(home);
        await page.getByRole("button", { name: "Sign out" }).click();
        await page.getByRole("dialog").getByRole("button", { name: "Sign out" }).click();
        await expect.poll(shown).toEqual([]);
        await expect.poll(() => page.evaluate(() => localStorage.endpoint)).toBeUndefined();
        expect(person.complaints).toEqual([]);
      },
    );

    test(
      "a subscription that is gone is renewed, and a push does not repeat a tab's notification",
      SLOW,
      async (context) => {
        const { expect } = context;
        const { page, home, service, saved, write, deliver, each } = await scene(context);
        await expect.poll(saved).toBeDefined();
        await page.goto("about:blank");
        service.answers.push(410);
        await write("@zoe one");
        await expect.poll(saved).toBeUndefined();
        await page.goto(home);
        await expect.poll(saved).toBeDefined();
        await page.getByText("porch").first().waitFor();
        await page.evaluate(`{
      document.hasFocus = () => false;
      Object.defineProperty(document, "visibilityState", { value: "hidden" });
      const { showNotification } = ServiceWorkerRegistration.prototype;
      ServiceWorkerRegistration.prototype.showNotification = async function (title, options) {
        await showNotification.call(this, title, options);
        window.hasShown ||= options.body === "@zoe two";
      };
      undefined;
    }`);
        await write("@zoe two");
        await until(() => page.evaluate("window.hasShown"), "the tab's own notification");
        await page.goto("about:blank");
        const push = await service.arrival("@zoe two");
        expect(push.path).not.toBe(service.received[0]?.path);
        await deliver(push);
        await expect.poll(() => each("[one.body, one.silent]")).toContainEqual(["@zoe two", true]);
        expect(await each("one.body")).toSatisfy(
          (all: string[]) => new Set(all).size === all.length,
        );
      },
    );

    test(
      "a private address, and a browser that can't subscribe, get a clear message",
      SLOW,
      async (context) => {
        const { page, service } = await scene(context, "");
        await page.getByText("push address is private or invalid").waitFor();
        await hasNoViolations(page);
        await page.getByRole("button", { name: "Dismiss" }).click();
        await page.evaluate(() => localStorage.setItem("isBroken", "1"));
        await openAccount(page);
        await page.getByLabel(SWITCH).check();
        await page.getByText("Your browser couldn't turn on push").waitFor();
        context.expect(service.connections).toBe(0);
      },
    );

    test("an iPhone is told to install the page", SLOW, async () => {
      const { page, context } = await shared.member("isolde");
      await page.evaluate("navigator.standalone = false; delete window.Notification");
      await openAccount(page);
      await page.getByText("Add to Home Screen").waitFor();
      await context.close();
    });
  },
);
