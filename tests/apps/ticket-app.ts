// A Bolt app with a Home, shortcuts, and a modal that has every kind of input.
import type { App, types } from "@slack/bolt";
import { plain } from "./workspace.ts";

export const TICKET_MANIFEST = {
  features: {
    app_home: { home_tab_enabled: true },
    slash_commands: [{ command: "/ticket" }],
    shortcuts: [
      { type: "global", callback_id: "new", name: "New ticket", description: "Files a ticket" },
      { type: "message", callback_id: "quote", name: "Make a ticket of it" },
    ],
  },
  settings: { event_subscriptions: { bot_events: ["app_home_opened"] } },
};

export const option = (value: string) => ({ text: plain(value), value });

export function modal(callback_id: string, title: string, ...blocks: object[]): types.ModalView {
  const view = { type: "modal" as const, callback_id, title: plain(title), submit: plain("Send") };
  return { ...view, blocks: blocks as types.KnownBlock[] };
}

export function input(label: string, type: string, more: object = {}, optional = true) {
  const element = { type, action_id: "it", ...more };
  return { type: "input", block_id: label, label: plain(label), element, optional };
}

const button = (text: string) => ({ type: "button", action_id: text, text: plain(text) });

function ticket(title: string): types.ModalView {
  return modal(
    "ticket",
    "Ticket",
    {
      type: "section",
      text: { type: "mrkdwn", text: "What is *wrong*?" },
      accessory: button("Help"),
    },
    input("Title", "plain_text_input", { initial_value: title }, false),
    input("Details", "plain_text_input", { multiline: true }),
    input("Priority", "static_select", { options: ["low", "high"].map(option) }),
    input("Size", "radio_buttons", {
      options: ["S", "L"].map(option),
      initial_option: option("S"),
    }),
    input("Flags", "checkboxes", { options: ["urgent", "secret"].map(option) }),
    input("Service", "external_select", { min_query_length: 1 }),
    input("Watchers", "multi_users_select"),
    input("Room", "conversations_select", { default_to_current_conversation: true }),
    input("Hours", "number_input", { is_decimal_allowed: true }),
    input("Due", "datepicker"),
  );
}

/** Returns the values of each ticket that is filed. */
export function teachTickets(app: App): object[] {
  const filed: object[] = [];
  const publish = (user_id: string) => {
    const text = { type: "mrkdwn", text: `Tickets so far: ${filed.length}` };
    const blocks = [
      { type: "section", text },
      { type: "actions", elements: [button("File one")] },
    ];
    return app.client.views.publish({ user_id, view: { type: "home", blocks } as types.HomeView });
  };
  const open = async (ack: () => Promise<unknown>, body: object, title = "") => {
    await ack();
    await app.client.views.open({
      trigger_id: Reflect.get(body, "trigger_id"),
      view: ticket(title),
    });
  };
  app.event("app_home_opened", async ({ event }) => void (await publish(event.user)));
  app.command("/ticket", ({ ack, body }) => open(ack, body, body.text));
  app.shortcut("new", ({ ack, body }) => open(ack, body));
  app.shortcut("quote", ({ ack, body }) =>
    open(ack, body, "message" in body ? body.message.text : ""),
  );
  app.action("File one", ({ ack, body }) => open(ack, body));
  app.action("Help", async ({ ack, body }) => {
    await ack();
    const view = modal("help", "Help", { type: "section", text: plain("Say what you saw.") });
    await app.client.views.push({ trigger_id: Reflect.get(body, "trigger_id"), view });
  });
  app.options("it", async ({ ack, body }) => {
    if (body.value !== "hang") await ack({ options: [option(`${body.value}-api :tada:`)] });
  });
  app.view("ticket", async ({ ack, view: { state }, body }) => {
    if (state.values.Title?.it?.value === "bug") {
      return await ack({ response_action: "errors", errors: { Title: "Say more than that." } });
    }
    filed.push(Object.fromEntries(Object.entries(state.values).map(([id, { it }]) => [id, it])));
    await ack();
    await publish(body.user.id);
  });
  return filed;
}
