import { AppUse, LIMITS } from "@parley/protocol";
import { expect, test } from "vitest";
import type { Scene } from "./scene.ts";
import { input, modal, option } from "./ticket-app.ts";
import { listening, post, withBot, wordOf } from "./workspace.ts";

const { APP_USE_SUBMIT: SUBMIT, APP_USE_CLOSE: CLOSE } = AppUse;

export function viewTests(scene: Scene): void {
  const stack = async () => (await scene.ann.call("listApps")).modals;
  const titles = async () => (await stack()).map(({ content }) => content?.title);

  test("a view that can't be shown gets Slack's word", async () => {
    const { ann, server } = scene;
    const { web, bolt, roomId } = await withBot(ann, server.http, ["go"]);
    const bodies = await listening(bolt());
    await ann.call("runCommand", { roomId, name: "go" });
    const trigger_id = String(bodies[0]?.trigger_id);
    const open = (...blocks: object[]) =>
      web.views.open({ trigger_id, view: modal("m", "M", ...blocks) });
    const view = { ...modal("m", "First"), external_id: "first" };
    const long = { type: "section", text: { type: "mrkdwn", text: "a".repeat(60_000) } };
    const cases: (readonly [string, () => Promise<unknown>])[] = [
      ["invalid_arguments", () => open(...Array(1_000).fill({ type: "divider" }))],
      ["invalid_arguments", () => open(input("a", "datepicker"), input("a", "datepicker"))],
      ["invalid_arguments", () => open(input("a", "file_input", {}, false))],
      ["view_too_large", () => open(long)],
      ["invalid_trigger_id", () => web.views.open({ trigger_id: "1.2.3", view })],
      ["not_found", () => web.views.push({ trigger_id, view })],
      ["ok", () => web.views.open({ trigger_id, view })],
      ["exchanged_trigger_id", () => open()],
      ["hash_conflict", () => web.views.update({ external_id: "first", hash: "1", view })],
      ["ok", () => web.views.update({ external_id: "first", view: modal("m", "Second") })],
      ["not_found", () => web.views.update({ external_id: "first", view })],
      [
        "not_enabled",
        () => web.views.publish({ user_id: "ann", view: { type: "home", blocks: [] } }),
      ],
    ];
    for (const [word, call] of cases) expect(await wordOf(call()), String(call)).toBe(word);
    expect(await titles()).toEqual(["Second"]);
  });

  test("a submission can update, push and clear, and the app hears of a closed modal", async () => {
    const { ann, server } = scene;
    const { bolt, roomId } = await withBot(ann, server.http, ["go"]);
    const app = bolt();
    const closed: unknown[] = [];
    app.command("/go", async ({ ack, client, body: { trigger_id } }) => {
      await client.views.open({ trigger_id, view: modal("one", "One") });
      await ack();
    });
    const third = { ...modal("three", "Three"), notify_on_close: true, private_metadata: "kept" };
    app.view("one", ({ ack }) =>
      ack({ response_action: "update", view: JSON.stringify(modal("two", "Two")) as never }),
    );
    app.view("two", ({ ack }) => ack({ response_action: "push", view: third }));
    app.view("three", ({ ack }) => ack({ response_action: "clear" }));
    app.view({ callback_id: "three", type: "view_closed" }, async ({ ack, view }) => {
      closed.push(view);
      await ack();
    });
    await app.start();
    await ann.call("runCommand", { roomId, name: "go" });
    const [root] = await stack();
    const after = async (use: AppUse) => {
      await ann.call("useApp", { use, viewId: (await stack()).at(-1)?.id ?? 0 });
      return (await titles()).join();
    };
    const seen = [];
    for (const use of [SUBMIT, SUBMIT, CLOSE, SUBMIT, SUBMIT]) seen.push(await after(use));
    expect(seen).toEqual(["Two", "Two,Three", "Two", "Two,Three", ""]);
    const previous_view_id = expect.stringContaining(root?.id.toString(36).toUpperCase() ?? "");
    await expect.poll(() => closed).toMatchObject([{ private_metadata: "kept", previous_view_id }]);
  });

  test("initial values come back in Slack's fields, with a URL for the chosen room", async () => {
    const { ann, server } = scene;
    const { web, bolt, roomId, roomName, history } = await withBot(ann, server.http, ["go"]);
    const bodies = await listening(bolt());
    await ann.call("runCommand", { roomId, name: "go" });
    const user = (await web.users.info({ user: "bob" })).user?.id;
    const channel = (await web.conversations.info({ channel: roomName })).channel?.id;
    const pizza = option(":pizza:");
    const section = { type: "rich_text_section", elements: [{ type: "text", text: "hi" }] };
    const rich = { type: "rich_text", elements: [section] };
    const cases = {
      multi_static_select: [
        { option_groups: [{ options: [pizza] }], initial_options: [pizza] },
        { selected_options: [pizza] },
      ],
      external_select: [{ initial_option: pizza }, { selected_option: pizza }],
      users_select: [{ initial_user: user }, { selected_user: user }],
      channels_select: [
        { initial_channel: channel, response_url_enabled: true },
        { selected_channel: channel },
      ],
      multi_conversations_select: [{}, { selected_conversations: [] }],
      timepicker: [{ initial_time: "09:30" }, { selected_time: "09:30" }],
      datetimepicker: [{ initial_date_time: 1_900_000_000 }, { selected_date_time: 1_900_000_000 }],
      email_text_input: [{}, { value: null }],
      rich_text_input: [{ initial_value: rich }, { rich_text_value: rich }],
    };
    const blocks = Object.entries(cases).map(([type, [more]]) => input(type, type, more));
    await web.views.open({
      trigger_id: String(bodies[0]?.trigger_id),
      view: modal("m", "M", ...blocks),
    });
    await ann.call("useApp", { use: SUBMIT, viewId: (await stack())[0]?.id ?? 0 });
    const values = Object.entries(cases).map(([type, [, state]]) => [
      type,
      { it: { type, ...state } },
    ]);
    const { view, response_urls } = bodies[1] as {
      view: { state: object };
      response_urls: { response_url: string }[];
    };
    expect(view.state).toEqual({ values: Object.fromEntries(values) });
    await post(response_urls[0]?.response_url ?? "", {
      response_type: "in_channel",
      text: "filed",
    });
    expect(await history()).toMatchObject([{ body: "filed" }]);
  });

  test("the app gets no URL for a room in which the person is muted", async () => {
    const { ann, bob, server } = scene;
    const { web, bolt, roomId, roomName } = await withBot(ann, server.http, ["go"]);
    await ann.call("inviteMember", { roomId, username: "bob" });
    const bodies = await listening(bolt());
    await bob.call("runCommand", { roomId, name: "go" });
    const initial_channel = (await web.conversations.info({ channel: roomName })).channel?.id;
    const picker = input("to", "channels_select", { initial_channel, response_url_enabled: true });
    await web.views.open({
      trigger_id: String(bodies[0]?.trigger_id),
      view: modal("m", "M", picker),
    });
    await ann.call("muteMember", { roomId, username: "bob", muted: true });
    const viewId = (await bob.call("listApps")).modals[0]?.id ?? 0;
    await bob.call("useApp", { use: SUBMIT, viewId });
    expect(bodies.at(-1)).toMatchObject({ type: "view_submission", response_urls: [] });
  });

  test("a trigger that has expired gets Slack's word", async ({ onTestFinished }) => {
    const { web, bolt, roomId } = await withBot(scene.ann, scene.server.http, ["go"]);
    const bodies = await listening(bolt());
    const { triggerMsMax } = LIMITS;
    Object.assign(LIMITS, { triggerMsMax: -60_000 });
    onTestFinished(() => void Object.assign(LIMITS, { triggerMsMax }));
    await scene.ann.call("runCommand", { roomId, name: "go" });
    const late = { trigger_id: String(bodies[0]?.trigger_id), view: modal("m", "M") };
    expect(await wordOf(web.views.open(late))).toBe("expired_trigger_id");
  });
}
