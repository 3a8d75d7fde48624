import type { Card } from "@parley/protocol";
import { actionsOf } from "@parley/protocol/cards";
import { expect, test } from "vitest";
import type { Scene } from "./scene.ts";
import { APPROVAL, ephemeralsOf, listening, plain, withBot } from "./workspace.ts";

const actionOf = (card: Card | undefined, label: string) =>
  (card && actionsOf(card).find((one) => one.label === label)?.action) ?? "";
const option = (value: string) => ({ text: plain(value), value });

export function clickTests(scene: Scene): void {
  test("the answer to a click replaces the clicked message, unless it says otherwise", async () => {
    const { ann } = scene;
    const { web, bolt, roomId, roomName: channel, history } = await withBot(ann, scene.server.http);
    const app = bolt();
    app.action("yes", async ({ ack, respond }) => {
      await ack();
      await respond({ response_type: "ephemeral", text: "Thanks" });
      await respond({ text: "1 vote" });
    });
    app.action({ callback_id: "poll" }, ({ ack }) => ack({ text: "2 votes" } as never));
    await app.start();
    const seen = await ephemeralsOf(ann);
    await web.chat.postMessage({ channel, ...APPROVAL });
    const actions = [{ type: "button" as const, name: "vote", text: "Yes", value: "1" }];
    await web.chat.postMessage({ channel, attachments: [{ callback_id: "poll", actions }] });
    for (const { seq, card } of await history()) {
      await ann.call("click", { roomId, seq, action: actionOf(card, "Yes") });
    }
    await expect.poll(history).toMatchObject([{ body: "1 vote" }, { body: "2 votes" }]);
    expect(seen).toMatchObject([{ body: "Thanks" }]);
  });

  test("a click has the button's text as it was written, and what is chosen beside it", async () => {
    const { ann } = scene;
    const { web, bolt, roomId, roomName: channel, history } = await withBot(ann, scene.server.http);
    const bodies = await listening(bolt());
    const select = (action_id: string, ...values: string[]) => ({
      ...{ type: "static_select" as const, action_id },
      options: values.map(option),
    });
    const elements = [
      select("size", "small", "large"),
      { ...select("crust", "thin", "thick"), initial_option: option("thick") },
      select("drink", "tea"),
      { type: "button" as const, action_id: "order", text: plain(":pizza: Pizza") },
    ];
    await web.chat.postMessage({ channel, blocks: [{ type: "actions", block_id: "b", elements }] });
    const card = (await history())[0]?.card;
    const chosen = [actionOf(card, "small"), actionOf(card, "large"), "forged"];
    await ann.call("click", { roomId, seq: 1, action: actionOf(card, "🍕 Pizza"), chosen });
    const values = {
      size: { type: "static_select", selected_option: option("large") },
      crust: { selected_option: option("thick") },
      drink: { selected_option: null },
    };
    expect(bodies).toMatchObject([
      { actions: [{ text: plain(":pizza: Pizza") }], state: { values: { b: values } } },
    ]);
  });

  test("a click on an ephemeral message names that message and its thread", async () => {
    const { ann } = scene;
    const { web, bolt, roomId, roomName: channel } = await withBot(ann, scene.server.http);
    const [bodies, seen] = [await listening(bolt()), await ephemeralsOf(ann)];
    const thread_ts = (await web.chat.postMessage({ channel, text: "root" })).ts ?? "";
    const { message_ts } = await web.chat.postEphemeral({
      channel,
      user: "ann",
      thread_ts,
      ...APPROVAL,
    });
    await expect.poll(() => seen).toHaveLength(1);
    await ann.call("click", { roomId, ephemeral: seen[0], action: actionOf(seen[0]?.card, "Yes") });
    expect(Number(message_ts)).toBeGreaterThanOrEqual(Math.floor(Number(thread_ts)));
    expect(bodies).toMatchObject([{ container: { is_ephemeral: true, message_ts, thread_ts } }]);
  });
}
