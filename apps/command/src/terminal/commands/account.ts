// Commands about accounts, the servers and this terminal.
import { type Notify, newSecret, passwordPath, typedStatus } from "@parley/client";
import { LIMITS } from "@parley/protocol";
import { askAnyStatus } from "../../connect/cluster-client.ts";
import { serverTime } from "../../connect/connection.ts";
import { linkLine } from "../../features/invites.ts";
import { receiptsText } from "../../features/rooms.ts";
import { MODE_NAMES, MODES, registrationText, sessionTable } from "../../features/sign-in.ts";
import { checkedDuration, UNIT_MS } from "../../framework/arguments.ts";
import { statusLines } from "../../operator/status-table.ts";
import { splitEmoji } from "../../text/emoji.ts";
import { accountText, personLine, personStatus, printable } from "../../text/format.ts";
import { NOTIFY, saveNotifyChoice } from "../kept.ts";
import { command } from "../slash.ts";

const STATUS_TIMEOUT_MS = 2_000;

const NOTIFY_TEXTS: Readonly<Record<Notify, string>> = {
  none: "the bell is off",
  mentions: "the bell rings for mentions and direct messages",
  all: "the bell rings for every message",
};

export const ACCOUNT_COMMANDS = [
  command("/accounts [PATTERN]", "list people; * is a wildcard", async (chat, args) => {
    const page = await chat.client.call("listAccounts", { pattern: args.all, pageSize: 100 });
    chat.list(
      page.accounts.map((one) => personLine(one, serverTime(chat.client))),
      "no one matches",
    );
    if (page.nextPageToken !== "") chat.note("more people match; try a narrower pattern");
  }),
  command("/whois ACCOUNT", "show someone's name and status", async (chat, { username }) => {
    const { account } = await chat.client.call("getAccount", { username });
    if (account !== undefined) chat.list([personLine(account, serverTime(chat.client))]);
  }),
  command(
    "/my-status [TEXT [for TIME]|off]",
    "set your status: :pizza: Lunch for 1h",
    async (chat, args) => {
      const { words, durationMs: typedMs } = typedStatus(args.all);
      if (words === "" && typedMs !== undefined) args.fail();
      const durationMs = checkedDuration(typedMs ?? UNIT_MS.d, LIMITS.statusMsMax);
      const { account } = args.all
        ? await chat.client.call("setStatus", { ...splitEmoji(words), durationMs })
        : await chat.client.call("getAccount");
      const status = personStatus(account, serverTime(chat.client));
      chat.note(status ? `your status: ${status}` : "no status set");
    },
  ),
  command("/name [NAME]", "show or change your display name", async (chat, args) => {
    const { account } = args.all
      ? await chat.client.call("updateProfile", { displayName: args.all })
      : await chat.client.call("getAccount");
    chat.note(`your display name is ${printable(account?.displayName ?? "")}`);
  }),
  command("/receipts [on|off]", "share and see read receipts", async (chat, args) => {
    const { account } = args.choice(["on", "off"], args.all)
      ? await chat.client.call("setReadReceipts", { shown: args.is("on") })
      : await chat.client.call("getAccount");
    chat.note(receiptsText(account?.readsHidden === false));
  }),
  command("/notify [all|mentions|none]", "choose when the terminal bell rings", (chat, args) => {
    chat.notify = args.choice(NOTIFY) ?? chat.notify;
    if (args.first !== "") saveNotifyChoice(chat.notify);
    chat.note(NOTIFY_TEXTS[chat.notify]);
  }),
  command("/sessions [end ID]", "list your sessions, or sign one out", async (chat, args) => {
    if (args.choice(["end"])) {
      await chat.client.call("revokeSession", { sessionId: args.number(args.rest) });
      chat.note("session signed out");
    } else chat.list(sessionTable((await chat.client.call("listSessions")).sessions));
  }),
  command(
    "/block [ACCOUNT [off]]",
    "block or unblock someone, or list blocked people",
    async (chat, args) => {
      if (args.all === "" || args.username === "") {
        const { accounts } = await chat.client.call("listBlocked");
        return chat.list(accounts.map(accountText), "you haven't blocked anyone");
      }
      const blocked = !args.is("off", args.rest);
      await chat.client.call("block", { username: args.username, blocked });
      chat.note(`${printable(args.username)} is ${blocked ? "" : "no longer "}blocked`);
    },
  ),
  command(
    "/registration [open|invite-only|closed]",
    "show or set who can sign up (instance owner)",
    async (chat, args) => {
      const name = args.choice(MODE_NAMES);
      const { mode } = name
        ? await chat.client.call("setRegistration", { mode: MODES[name] })
        : await chat.client.call("getRegistration");
      chat.note(registrationText(mode));
    },
  ),
  command(
    "/password-link ACCOUNT",
    "create a password reset link (instance owner)",
    async (chat, { username }) => {
      const secret = newSecret();
      await chat.client.call("createPasswordLink", { username, secret });
      chat.print(`Password reset link for ${printable(username)} (works once, expires in a day):`);
      chat.print(linkLine(chat.client, passwordPath(secret), chat.signIn.tls !== undefined));
    },
  ),
  command("/status", "show the cluster's status", async (chat, args) => {
    const { state, token } = chat.client;
    const options = { timeoutMs: STATUS_TIMEOUT_MS, token, tls: chat.signIn.tls };
    chat.print(...statusLines(await askAnyStatus(state.nodes, options), { withHttp: false }));
    if (args.all !== "") chat.note("to set your own status, use /my-status");
  }),
  command("/quit", "quit the chat", (chat) => chat.quit()),
];
