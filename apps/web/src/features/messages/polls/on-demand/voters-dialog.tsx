// Who has chosen each option, a page at a time.
import type { Message, Poll, PollOption } from "@parley/client/browser";
import { useState } from "react";
import { loadPages } from "../../../../chat/pages.ts";
import { Avatar } from "../../../../core/people/avatar.tsx";
import { Handle, useName } from "../../../../core/people/names.tsx";
import { useAccount, useChat } from "../../../../ui/chat-context.ts";
import { useLoaded } from "../../../../ui/hooks.ts";
import { type Closable, Modal } from "../../../../ui/modal.tsx";
import { Alert, QuietButton } from "../../../../ui/parts.tsx";
import { t } from "./texts.ts";

interface VotersProps extends Closable {
  readonly message: Message;
  readonly poll: Poll;
}

export function VotersDialog({ message, poll, onClose }: VotersProps) {
  return (
    <Modal title={poll.question} className="poll-voters" onClose={onClose}>
      {poll.options.map((option, at) => (
        <OptionVoters key={option.text} message={message} option={option} votersOf={at + 1} />
      ))}
    </Modal>
  );
}

interface OptionProps {
  readonly message: Message;
  readonly option: PollOption;
  readonly votersOf: number;
}

function OptionVoters({ message: { roomId, seq }, option, votersOf }: OptionProps) {
  const { client } = useChat();
  const [pageCount, setPageCount] = useState(1);
  const ask = (pageToken: string) => client.call("getPoll", { roomId, seq, votersOf, pageToken });
  const { value: pages = [], problem } = useLoaded(() => loadPages(pageCount, ask), pageCount);
  const last = pages.at(-1);
  const { count } = last?.poll?.options[votersOf - 1] ?? option;
  return (
    <section>
      <h3>
        <bdi>{option.text}</bdi> <small>{t("poll.votes", { count })}</small>
      </h3>
      <ul>{pages.flatMap(({ voterIds }) => voterIds.map((id) => <Voter key={id} id={id} />))}</ul>
      <Alert text={problem} />
      {last?.nextPageToken && (
        <QuietButton label={t("poll.moreVoters")} onClick={() => setPageCount(pages.length + 1)} />
      )}
    </section>
  );
}

function Voter({ id }: { readonly id: number }) {
  const account = useAccount(id);
  const name = useName(id, account?.username ?? "…");
  return (
    <li>
      <Avatar id={id} name={name} />
      <span>
        <bdi>{name}</bdi>
        <Handle account={account} />
      </span>
    </li>
  );
}
