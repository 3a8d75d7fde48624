// The browser's subscription is replaced by one at the test's own push service, and DevTools hands
// the worker what that service received.
import { chromium, type Page } from "playwright-core";
import { describe, type TestContext, test } from "vitest";
import { ALLOW_LOOPBACK, pushCluster, TestPushService } from "../../harness/push-service.ts";
import { until } from "../../harness/until.ts";
import {
  CHROMIUM_ARGS,
  hasNoViolations,
  isReadable,
  type Person,
  WHOLE_CHROMIUM,
} from "../chromium.ts";
import { stage as shared } from "../parallel.ts";
import { sdkPerson, sdkReturns } from "../sdk-person.ts";
import { Stage } from "../stage.ts";
import { say } from "../steps/composer.ts";
import { chooseOption, openAccount, openSignOut } from "../steps/shell.ts";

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
    localStorage.endpoint = `${localStorage.pushOrigin ?? service.origin}/${crypto.randomUUID()}`;
    localStorage.serverKey = applicationServerKey;
    return await getSubscription();
  };
  Object.assign(PushManager.prototype, { getSubscription, subscribe });
}

async function pushCookies(page: Page): Promise<string[]> {
  const all = await page.context().cookies();
  return all.filter(({ name }) => name.startsWith("parley-push")).map(({ value }) => value);
}

async function signOut(page: Page): Promise<void> {
  await openSignOut(page);
  await page.getByRole("dialog").getByRole("button", { name: "Sign out" }).click();
  await page.getByLabel("Username").waitFor();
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
async function scene(
  { onTestFinished }: TestContext,
  settings = ALLOW_LOOPBACK,
  accepts = true,
  nodes = 1,
) {
  const args = [...CHROMIUM_ARGS, LOOPBACK_ONLY];
  const browser = await chromium.launch({ executablePath: WHOLE_CHROMIUM ?? "", args });
  onTestFinished(() => browser.close());
  const service = await TestPushService.start(onTestFinished);
  const stage = new Stage();
  await stage.open(await pushCluster(nodes, settings, onTestFinished));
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
  /** Zoe with a new sign-in. Her settings are the entries of `localStorage`. */
  const openAt = async (node: number, device = context, settings = {}) => {
    const client = await sdkReturns(stage.cluster, "zoe");
    onTestFinished(() => client.close());
    const { clusterId, revision: tokenRevision, account } = client.state;
    const signIn = { token: client.token, clusterId, tokenRevision, accountId: account?.id };
    const stored = {
      ...settings,
      "parley:sign-in": JSON.stringify({ ...signIn, username: "zoe" }),
    };
    const tab = await device.newPage();
    await tab.addInitScript(replacePushManager, address);
    await tab.addInitScript(
      (all) => void (isSecureContext && Object.assign(localStorage, all)),
      stored,
    );
    await tab.goto(stage.originOf(node));
    await tab.getByText("porch").first().waitFor();
    return { tab, saved: async () => (await client.call("getPush", {})).subscription };
  };
  const newDevice = () => browser.newContext({ permissions: ["notifications"] });
  return {
    ...(await workerOf(person, home)),
    openAt,
    newDevice,
    person,
    page,
    home,
    service,
    roomId,
    saved,
    /** Zoe owns the instance. It ends all her sign-ins. */
    resetPassword: () => zoe.call("resetPassword", { username: "zoe", newPassword: "a new one" }),
    isFailing: async () => (await zoe.call("getPush", {})).failing,
    write,
  };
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
      "a push neither repeats a toast, nor shows nothing while Chromium counts",
      SLOW,
      async (context) => {
        const { expect } = context;
        const { page, home, service, saved, write, deliver, each, worker } = await scene(context);
        await expect.poll(saved).toBeDefined();
        await openAccount(page);
        await page.getByRole("dialog").waitFor();
        await write("@zoe toasted");
        await page.locator(".toasts").getByText("@zoe toasted").waitFor();
        await page.goto(`${home}/livez`);
        await worker.evaluate(`{
        clients.matchAll = async () => [];
        // Holds back what the worker leaves for after the push.
        self.setTimeout = (work) => { self.afterwards = work; };
        undefined;
      }`);
        await deliver(await service.arrival("@zoe toasted"));
        await expect.poll(() => each("one.silent")).toEqual([true]);
        await worker.evaluate("afterwards()");
        await expect.poll(() => each("one.silent")).toEqual([]);
      },
    );

    test(
      "in Safari, a tab leaves it to a push that works, and tells if none does",
      SLOW,
      async (context) => {
        const { expect } = context;
        const { page, service, saved, isFailing, write, deliver, each, worker } =
          await scene(context);
        await expect.poll(saved).toBeDefined();
        const asSafari = `{
        Object.defineProperty(navigator, "userAgent", { value: "AppleWebKit/605.1.15 Safari/605.1.15" });
        Notification.prototype.close = () => {};
        undefined;
      }`;
        await Promise.all([page.evaluate(asSafari), worker.evaluate(asSafari)]);
        await openAccount(page);
        await page.getByRole("dialog").waitFor();
        await write("@zoe in front");
        await deliver(await service.arrival("@zoe in front"));
        expect(await page.locator(".toasts .toast").count()).toBe(0);
        await expect.poll(() => each("[one.body, one.silent]")).toEqual([["@zoe in front", false]]);
        const byTab = await hide(page);
        service.answers.push(403);
        await write("@zoe behind");
        await until(isFailing, "the failure to be recorded");
        await write("@zoe by the tab");
        await expect.poll(byTab).toEqual(["@zoe by the tab"]);
      },
    );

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
        await openAccount(page, "Notifications");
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
        await page.getByLabel("Notify me about").getByText("All messages").waitFor();
        await expect.poll(saved).toMatchObject({ hideText: true, quietUntilMs: 0 });
        await isReadable(page, "the push settings");
        await page.goto("about:blank");
        await write("a secret");
        const push = await service.arrival("");
        expect(push.payload).not.toContain("secret");
        await deliver(push);
        await expect.poll(shown).toEqual(["Yan Li in #porch: New message"]);
        await page.goto(home);
        expect(await pushCookies(page)).toHaveLength(1);
        await signOut(page);
        await expect.poll(() => pushCookies(page)).toEqual([]);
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
        await openAccount(page, "Notifications");
        await page.getByLabel(SWITCH).check();
        await page.getByText("Your browser couldn't turn on push").waitFor();
        context.expect(service.connections).toBe(0);
      },
    );

    test("a device is told when its subscription or its sign-in ends", SLOW, async (context) => {
      const { expect } = context;
      const { page, home, service, saved, deliver, shown, each, worker, resetPassword } =
        await scene(context);
      await expect.poll(saved).toBeDefined();
      const loseSubscription = () =>
        worker.evaluate(`{
          const event = new Event("pushsubscriptionchange");
          let done;
          event.waitUntil = (work) => { done = work; };
          dispatchEvent(event);
          done;
        }`);
      const before = (await saved())?.endpoint;
      await page.evaluate(() => localStorage.removeItem("endpoint"));
      await loseSubscription();
      await expect.poll(async () => (await saved())?.endpoint ?? before).not.toBe(before);
      await page.goto("about:blank");
      await loseSubscription();
      await expect
        .poll(shown)
        .toEqual(["Notifications from Parley have stopped: Open Parley to turn them back on."]);
      await page.goto(home);
      await expect.poll(shown).toEqual([]);
      await page.goto("about:blank");
      await resetPassword();
      await deliver(await service.arrival("Sign in again to get notifications."));
      await expect
        .poll(() => each("[one.title, one.data.path]"))
        .toEqual([["You were signed out of Parley", "/"]]);
      await page.goto(home);
      await page.getByLabel("Username").waitFor();
    });

    test("a tab in the background says that it was signed out", SLOW, async (context) => {
      const { saved, shown, worker, resetPassword } = await scene(context);
      await context.expect.poll(saved).toBeDefined();
      await worker.evaluate(`{
        clients.matchAll = async () => [{ focused: false }];
        const show = registration.showNotification.bind(registration);
        registration.showNotification = (...all) => show(...all).then(() => { self.isDone = true; });
        undefined;
      }`);
      await resetPassword();
      // Chromium loses a notification if it is asked for the list while showing it.
      await until(() => worker.evaluate("self.isDone"), "the notification");
      await context.expect
        .poll(shown)
        .toEqual(["You were signed out of Parley: Sign in again to get notifications."]);
    });

    test("a browser with an address that can't exist is told so", SLOW, async (context) => {
      const { page, saved } = await scene(context, ALLOW_LOOPBACK, false);
      await page.evaluate(() => localStorage.setItem("pushOrigin", "https://removed.invalid"));
      await page.getByRole("button", { name: "Turn on notifications" }).click();
      await page.getByText("Your browser couldn't turn on push").waitFor();
      context.expect(await saved()).toBeUndefined();
    });

    test("a push that the service refuses is reported at the next visit", SLOW, async (context) => {
      const { page, home, service, saved, isFailing, write } = await scene(context);
      await context.expect.poll(saved).toBeDefined();
      await page.goto("about:blank");
      service.answers.push(403);
      await write("@zoe refused");
      await until(isFailing, "the failure to be recorded");
      await page.goto(home);
      await openAccount(page, "Notifications");
      await page.getByRole("dialog").getByText("notification couldn't be delivered").waitFor();
    });

    test("an iPhone is told to install the page", SLOW, async () => {
      const { page, context } = await shared.member("isolde");
      await page.evaluate("navigator.standalone = false; delete window.Notification");
      await openAccount(page, "Notifications");
      await page.getByText("Add to Home Screen").waitFor();
      await context.close();
    });
  },
);

/** Puts a tab in the background. The result lists the notifications that it has shown since. */
async function hide(tab: Page): Promise<() => Promise<string[]>> {
  await tab.evaluate(`navigator.serviceWorker.ready.then((registration) => {
    document.hasFocus = () => false;
    window.shown = [];
    const show = registration.showNotification.bind(registration);
    registration.showNotification = (title, options) =>
      show(title, options).then(() => shown.push(options.body));
  })`);
  return () => tab.evaluate("shown");
}

describe.skipIf(WHOLE_CHROMIUM === undefined)("two addresses", { timeout: 300_000 }, () => {
  test(
    "a browser that opts in at both gets one push, and another device its own",
    SLOW,
    async (context) => {
      const { expect } = context;
      const { page, home, service, saved, write, openAt, newDevice } = await scene(
        context,
        ALLOW_LOOPBACK,
        true,
        2,
      );
      const reaches = async (text: string, ...devices: (typeof saved)[]) => {
        await write(text);
        await write(`${text} again`);
        await expect
          .poll(() => service.texts.filter((one) => one === `${text} again`))
          .toHaveLength(devices.length);
        const pushes = service.received.filter((_, at) => service.texts[at] === text);
        const endpoints = await Promise.all(devices.map(async (one) => (await one())?.endpoint));
        expect(pushes.map(({ path }) => service.origin + path).sort()).toEqual(endpoints.sort());
      };
      await expect.poll(saved).toBeDefined();
      const phone = await openAt(2, await newDevice(), { "parley:push": "on" });
      await expect.poll(phone.saved).toBeDefined();
      await page.goto("about:blank");
      const second = await openAt(2, page.context(), { "parley:push": "on" });
      await expect.poll(second.saved).toBeDefined();
      const { id } = (await second.saved()) ?? {};
      await expect.poll(() => second.tab.evaluate(() => document.cookie)).toContain(id);
      for (const { tab } of [phone, second]) await tab.close();
      await reaches("@zoe one", phone.saved, second.saved);
      await page.goto(home);
      await expect.poll(saved).toBeDefined();
      await page.goto("about:blank");
      await reaches("@zoe two", phone.saved, saved);
    },
  );

  test("a tab leaves to the other address only what that will be pushed", SLOW, async (context) => {
    const { expect } = context;
    const { page, service, saved, write, deliver, shown, openAt } = await scene(
      context,
      ALLOW_LOOPBACK,
      true,
      2,
    );
    await expect.poll(saved).toBeDefined();
    const { tab } = await openAt(2, page.context(), { "parley:notify": "all" });
    await page.goto("about:blank");
    const byTab = await hide(tab);
    await write("@zoe pushed");
    await deliver(await service.arrival("@zoe pushed"));
    await expect.poll(shown).toEqual(["Yan Li in #porch: @zoe pushed"]);
    await write("chatter");
    await expect.poll(byTab).toEqual(["chatter"]);
    service.answers.push(410);
    await write("@zoe expired");
    await expect.poll(saved).toBeUndefined();
    await write("@zoe by the tab");
    await expect.poll(byTab).toContain("@zoe by the tab");
  });

  test(
    "signing out keeps the cookie of the other address's subscription",
    SLOW,
    async (context) => {
      const { expect } = context;
      const { page, saved, openAt } = await scene(context, ALLOW_LOOPBACK, true, 2);
      await expect.poll(saved).toBeDefined();
      const second = await openAt(2, page.context(), { "parley:push": "on" });
      await expect.poll(second.saved).toBeDefined();
      const { id } = (await second.saved()) ?? {};
      await expect.poll(() => pushCookies(page)).toEqual([id]);
      await signOut(page);
      await expect.poll(() => page.evaluate(() => localStorage["parley:push-id"])).toBeUndefined();
      expect(await pushCookies(page)).toEqual([id]);
    },
  );

  test("without push, one of two tabs notifies", SLOW, async (context) => {
    const { page, write, openAt } = await scene(context, ALLOW_LOOPBACK, false, 2);
    const tabs = [await hide(page), await hide((await openAt(2)).tab)];
    const shown = async () => (await Promise.all(tabs.map((one) => one()))).flat().sort();
    const texts = ["@zoe 1", "@zoe 2", "@zoe 3"];
    for (const text of texts) {
      await write(text);
      await context.expect.poll(shown).toContain(text);
    }
    context.expect(await shown()).toEqual(texts);
    const burst = Array.from({ length: 10 }, (_, n) => `@zoe burst ${n}`);
    await Promise.all(burst.map(write));
    await context.expect.poll(shown).toEqual([...texts, ...burst]);
  });
});
