import type { Account } from "@parley/client/browser";
import { serverNowMs, useAccount, useChat, usePresent } from "../../ui/chat-context.ts";
import { personName, plainName, presenceText } from "../../ui/format.ts";
import { Face } from "./avatar.tsx";
import { BotBadge, StatusMark } from "./status.tsx";

interface PersonProps {
  readonly account: Account;
  /** Extra details after the username. */
  readonly also?: readonly string[];
}

export function Person({ account: loaded, also = [] }: PersonProps) {
  const chat = useChat();
  const account = useAccount(loaded.id, loaded) ?? loaded;
  const present = usePresent(loaded) ?? loaded;
  const said = [...also, presenceText(present, serverNowMs(chat))].filter((text) => text !== "");
  return (
    <>
      <Face account={present} />
      <span className="person">
        <b>
          <bdi>{personName(account)}</bdi> <BotBadge account={account} />
          <StatusMark account={account} />
        </b>
        <small>
          <bdi>@{plainName(account.username)}</bdi>
          {said.map((text) => `, ${text}`)}
        </small>
      </span>
    </>
  );
}
