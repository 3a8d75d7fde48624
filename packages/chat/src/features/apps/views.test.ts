import {
  AppManifest,
  type AppReply,
  AppUse,
  type Interaction,
  LIMITS,
  messageOf,
  type RequestOf,
  ViewBlock,
  ViewContent,
  ViewElement,
  ViewElementKind,
  ViewStep,
} from "@parley/protocol";
import { expect, test } from "vitest";
import { team } from "../../../test/support/team.ts";

const SECRET = "s".repeat(22);
const { APP_USE_SUBMIT: SUBMIT, APP_USE_SHORTCUT: SHORTCUT, APP_USE_CLOSE: CLOSE } = AppUse;
const { VIEW_STEP_OPEN: OPEN, VIEW_STEP_UPDATE: UPDATE, VIEW_STEP_PUBLISH: PUBLISH } = ViewStep;

const formWith = (element: Partial<ViewElement> = {}) => {
  const elements = [messageOf(ViewElement, { id: "e", valuesMax: 1, ...element })];
  return messageOf(ViewContent, {
    submit: "Send",
    blocks: [messageOf(ViewBlock, { id: "b", elements })],
  });
};

/** Ann's bot has a Home and two shortcuts, and its app is connected. */
async function withApp() {
  const people = await team();
  const { ann, bob, world } = people;
  const addBot = async (name: string) => {
    const botId = (await ann.call("createBot", { name })).account?.id ?? 0;
    await ann.call("createBotToken", { botId, kind: 1, secret: SECRET + name });
    const show = (request: Partial<RequestOf<"showView">>) =>
      world.call("showView", { content: formWith(), ...request }, `xoxb-${SECRET}${name}`);
    return { botId, show };
  };
  const { botId, show } = await addBot("bot");
  const shortcuts = ["new", "quote"].map((id) => ({
    id,
    name: id,
    about: "",
    ofMessages: id === "quote",
  }));
  await ann.call("updateBot", {
    botId,
    manifest: messageOf(AppManifest, { hasHome: true, shortcuts }),
  });
  const app = { heard: [] as Interaction[], reply: Promise.resolve<Partial<AppReply>>({}) };
  const { bots } = world.service;
  bots.link(bots.answering(botId), 1, {
    interaction(interaction) {
      app.heard.push(interaction);
      return app.reply;
    },
    ...{ event: async () => {}, probe: async () => {}, end() {} },
  });
  const triggerOfBob = async () => {
    await bob.call("useApp", { use: SHORTCUT, botId, shortcutId: "new" });
    return app.heard.pop()?.trigger ?? "";
  };
  const openForBob = async (content = formWith()) =>
    (await show({ step: OPEN, trigger: await triggerOfBob(), content })).place?.id ?? 0;
  const modalsOfBob = async () => (await bob.call("listApps")).modals;
  return { ...people, botId, show, app, addBot, triggerOfBob, openForBob, modalsOfBob };
}

test("a trigger opens one modal, for its own person and app, and only in time", async () => {
  const { world, cy, show, addBot, triggerOfBob, modalsOfBob } = await withApp();
  const refusalOf = (trigger: string, by = show) =>
    by({ step: OPEN, trigger }).then(
      () => "ok",
      ({ reason, named }) => `${reason} ${named}`,
    );
  const trigger = await triggerOfBob();
  expect(await refusalOf(trigger.replace(/^\d+/, String(cy.id)))).toBe("BAD_TRIGGER invalid");
  expect(await refusalOf(trigger, (await addBot("other")).show)).toBe("BAD_TRIGGER invalid");
  expect([await refusalOf(trigger), await refusalOf(trigger)]).toEqual(["ok", "BAD_TRIGGER used"]);
  const late = await triggerOfBob();
  await world.clock.advance(LIMITS.triggerMsMax + 1_000);
  expect(await refusalOf(late)).toBe("BAD_TRIGGER expired");
  expect(await modalsOfBob()).toHaveLength(1);
});

test("P12: no other person or app sees, submits, closes or changes a view", async () => {
  const { ann, bob, botId, show, app, addBot, openForBob, modalsOfBob } = await withApp();
  const viewId = await openForBob();
  await show({ step: PUBLISH, accountId: bob.id });
  expect(await ann.call("listApps", { homeBotId: botId })).toMatchObject({
    modals: [],
    home: undefined,
  });
  for (const use of [SUBMIT, CLOSE]) {
    expect(await ann.refusal("useApp", { use, viewId })).toBe("VIEW_NOT_FOUND");
  }
  const update = (await addBot("other")).show({ step: UPDATE, viewId });
  await expect(update).rejects.toMatchObject({ reason: "VIEW_NOT_FOUND" });
  expect([app.heard, await modalsOfBob()]).toMatchObject([[], [{ id: viewId, version: viewId }]]);
});

test("P12: a form takes only what is on offer, and only rooms that its person can see", async () => {
  const { ann, bob, app, openForBob } = await withApp();
  const [closed, open] = [await ann.room("den", 2), await ann.room("hall", 1)];
  const options = [{ value: "a", label: "A", hint: "" }];
  const cases: [Partial<ViewElement>, wrong: string, right: string][] = [
    [{ kind: ViewElementKind.VIEW_ELEMENT_KIND_ROOMS }, String(closed), String(open)],
    [{ kind: ViewElementKind.VIEW_ELEMENT_KIND_PEOPLE }, String(open), String(ann.id)],
    [{ kind: ViewElementKind.VIEW_ELEMENT_KIND_SELECT, options }, "b", "a"],
    [{ kind: ViewElementKind.VIEW_ELEMENT_KIND_INTEGER, max: "9" }, "10", "9"],
    [{ kind: ViewElementKind.VIEW_ELEMENT_KIND_TEXT, required: true }, " ", "a"],
  ];
  for (const [element, wrong, right] of cases) {
    const viewId = await openForBob(formWith(element));
    const submit = (value: string) =>
      bob.call("useApp", {
        use: SUBMIT,
        viewId,
        values: [{ blockId: "b", elementId: "e", values: [value] }],
      });
    expect((await submit(wrong)).errors).toMatchObject([
      { blockId: "b", textReference: { id: expect.stringMatching(/^form/) } },
    ]);
    expect(app.heard).toEqual([]);
    await submit(right);
    expect(app.heard.pop()?.use?.values).toMatchObject([{ values: [right] }]);
  }
});

test("a modal stays open while its app hangs, and can still be closed", async () => {
  const { bob, app, openForBob, modalsOfBob } = await withApp();
  const viewId = await openForBob(formWith({ kind: ViewElementKind.VIEW_ELEMENT_KIND_EXTERNAL }));
  app.reply = new Promise(() => {});
  for (const use of [SUBMIT, AppUse.APP_USE_OPTIONS]) {
    const request = { use, viewId, blockId: "b", elementId: "e" };
    expect(await bob.refusal("useApp", request)).toBe("APP_UNAVAILABLE");
  }
  expect(await modalsOfBob()).toHaveLength(1);
  await bob.call("useApp", { use: CLOSE, viewId });
  expect(await modalsOfBob()).toEqual([]);
});

test("P12: a shortcut hands over only a message that both can read, and a guest needs a shared room", async () => {
  const { ann, bob, cy, botId, app } = await withApp();
  const quote = async (roomId: number) => {
    await ann.say(roomId, `a secret of ${roomId}`);
    const request = {
      use: SHORTCUT,
      botId,
      shortcutId: "quote",
      roomId,
      seq: 1,
    };
    return await bob.call("useApp", request).then(
      () => "ok",
      ({ reason }) => reason,
    );
  };
  expect(await quote(await ann.room("without bob", 2, "bot"))).toBe("ACTION_NOT_FOUND");
  expect(await quote(await ann.room("without the bot", 2, "bob"))).toBe("ACTION_NOT_FOUND");
  await ann.call("setAccountRole", { username: "cy", role: 1 });
  expect((await cy.call("listApps")).apps).toEqual([]);
  expect(await cy.refusal("useApp", { use: SHORTCUT, botId, shortcutId: "new" })).toBe(
    "ACTION_NOT_FOUND",
  );
  expect(app.heard).toEqual([]);
  const roomId = await ann.room("with all", 2, "bob", "cy", "bot");
  await quote(roomId);
  expect(app.heard).toMatchObject([{ roomId, seq: 1 }]);
  expect((await cy.call("listApps")).apps).toMatchObject([{ roomIds: [roomId] }]);
  await ann.call("muteMember", { roomId, username: "bob", muted: true });
  expect(await quote(roomId)).toBe("MUTED");
});

test("P15: a deleted bot's views go, and their people are told", async () => {
  const { ann, bob, botId, show, openForBob } = await withApp();
  const counts = await bob.listen("views");
  await openForBob();
  await show({ step: PUBLISH, accountId: bob.id });
  await ann.call("deleteBot", { botId });
  expect(await counts()).toEqual([1, 1, 0].map((modalCount) => ({ modalCount })));
});
