// Commands about accounts, the servers and this terminal.
import { type Notify, newSecret, passwordPath } from "@parley/client";
import { MODE_NAMES, modeOf, registrationText, sessionTable } from "../../cli/account-commands.ts";
import { askAnyStatus } from "../../cli/cluster-client.ts";
import { accountText, lastSeen, printable } from "../../cli/format.ts";
import { linkLine } from "../../cli/invite-commands.ts";
import { receiptsText } from "../../cli/room-commands.ts";
import { statusLines } from "../../cli/status-table.ts";
import { NOTIFY, saveNotifyChoice } from "../kept.ts";
import { command } from "./args.ts";

const STATUS_TIMEOUT_MS = 2_000;

const NOTIFY_TEXTS: Readonly<Record<Notify, string>> = {
  none: "the bell does not ring",
  mentions: "the bell rings for direct messages and what mentions you",
  all: "the bell rings for every message",
};

export const ACCOUNT_COMMANDS = [
  command(
    "/accounts [PATTERN]",
    "who is registered; * stands for any letters",
    async (chat, args) => {
      const page = await chat.client.call("listAccounts", { pattern: args.all, pageSize: 100 });
      chat.list(page.accounts.map((one) => `${accountText(one)}  ${lastSeen(one)}`));
      if (page.nextPageToken !== "") chat.note("there are more; narrow the pattern");
    },
  ),
  command(
    "/name [NAME]",
    "the name that others see of you; with one: change it",
    async (chat, args) => {
      const { account } = args.all
        ? await chat.client.call("updateProfile", { displayName: args.all })
        : await chat.client.call("getAccount");
      chat.note(`others see you as ${printable(account?.displayName ?? "")}`);
    },
  ),
  command(
    "/receipts [on|off]",
    "whether others see how far you have read, and you see it of them",
    async (chat, args) => {
      const { account } = args.choice(["on", "off"], args.all)
        ? await chat.client.call("setReadReceipts", { shown: args.is("on") })
        : await chat.client.call("getAccount");
      chat.note(receiptsText(account?.readsHidden === false));
    },
  ),
  command(
    "/notify [all|mentions|none]",
    "what this terminal's bell rings for while you look elsewhere; mentions: and direct messages",
    (chat, args) => {
      chat.notify = args.choice(NOTIFY) ?? chat.notify;
      if (args.first !== "") saveNotifyChoice(chat.notify);
      chat.note(NOTIFY_TEXTS[chat.notify]);
    },
  ),
  command(
    "/sessions [end ID]",
    "where you are signed in; with end, no longer there",
    async (chat, args) => {
      if (args.choice(["end"])) {
        await chat.client.call("revokeSession", { sessionId: args.number(args.rest) });
        chat.note("it is signed out");
      } else chat.list(sessionTable((await chat.client.call("listSessions")).sessions));
    },
  ),
  command(
    "/block [ACCOUNT [off]]",
    "take nothing from somebody; with off, take that back; alone, whom you have blocked",
    async (chat, args) => {
      if (args.all === "" || args.username === "") {
        const { accounts } = await chat.client.call("listBlocked");
        return chat.list(accounts.map(accountText), "nobody is blocked");
      }
      const blocked = !args.is("off", args.rest);
      await chat.client.call("block", { username: args.username, blocked });
      chat.note(`${printable(args.username)} is ${blocked ? "" : "no longer "}blocked`);
    },
  ),
  command(
    "/registration [open|invite-only|closed]",
    "who may make an account; for the instance's owner: change it",
    async (chat, args) => {
      const name = args.choice(MODE_NAMES);
      const { mode } = name
        ? await chat.client.call("setRegistration", { mode: modeOf(name) })
        : await chat.client.call("getRegistration");
      chat.note(registrationText(mode));
    },
  ),
  command(
    "/password-link ACCOUNT",
    "for the instance's owner: a link by which somebody sets their password, once",
    async (chat, { username }) => {
      const secret = newSecret();
      await chat.client.call("createPasswordLink", { username, secret });
      chat.print(
        `Whoever opens this link within a day sets ${printable(username)}'s password, once:`,
      );
      chat.print(linkLine(chat.client, passwordPath(secret), chat.signIn.tls !== undefined));
    },
  ),
  command("/status", "the nodes, as this one sees them", async (chat) => {
    const { state, token } = chat.client;
    const options = { timeoutMs: STATUS_TIMEOUT_MS, token, tls: chat.signIn.tls };
    chat.print(...statusLines(await askAnyStatus(state.nodes, options), { withHttp: false }));
  }),
  command("/quit", "end", (chat) => chat.quit()),
];
