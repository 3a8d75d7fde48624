import type { Account } from "@parley/client/browser";
import { serverNowMs, useChat, usePresent } from "../common/chat-context.ts";
import { personName, plainName, presenceText } from "../common/format.ts";
import { Face } from "./avatar.tsx";

interface PersonProps {
  readonly account: Account;
  /** Extra details after the username. */
  readonly also?: readonly string[];
}

export function Person({ account, also = [] }: PersonProps) {
  const chat = useChat();
  const present = usePresent(account) ?? account;
  const said = [...also, presenceText(present, serverNowMs(chat))].filter((text) => text !== "");
  return (
    <>
      <Face account={present} />
      <span className="person">
        <bdi>{personName(account)}</bdi>{" "}
        <small>
          <bdi>@{plainName(account.username)}</bdi>
          {said.map((text) => `, ${text}`)}
        </small>
      </span>
    </>
  );
}
