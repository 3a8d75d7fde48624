import { serverNowMs, useAuthor, useChat } from "../../ui/chat-context.ts";
import { mutedText, plainName } from "../../ui/format.ts";
import { lazyPart } from "../../ui/lazy.tsx";
import { summaryOf } from "../../ui/markdown/markdown.tsx";
import { Alert, QuietButton, Status } from "../../ui/parts.tsx";
import type { Draft } from "./draft.ts";
import { rich, t } from "./texts.ts";
import type { Writing } from "./writing.ts";

const LongText = lazyPart(
  async () => (await import("./long-text.tsx")).LongText,
  ({ draft }) => <Alert text={draft.tooLong} />,
);

interface NoticesProps {
  readonly writing: Writing;
  readonly draft: Draft;
  readonly isMuted: boolean;
}

export function Notices({ writing: { room, replying, acts }, draft, isMuted }: NoticesProps) {
  const chat = useChat();
  const { kind, text = "" } = draft.note ?? {};
  const username = useAuthor(replying);
  const author = <bdi>{plainName(chat.people.nameOf(replying?.authorId ?? 0) || username)}</bdi>;
  const muted = isMuted ? t("composer.muted", { why: mutedText(room, serverNowMs(chat)) }) : "";
  const sendAnyway = () => {
    draft.change(`/${draft.text.trimStart()}`);
    draft.setAwaitsFiles(true);
    draft.field.current?.focus();
  };
  return (
    <>
      {replying && (
        <p className="note">
          {rich("composer.answering", { author, excerpt: <bdi>{summaryOf(replying)}</bdi> })}{" "}
          <QuietButton label={t("app.cancel")} onClick={acts.cancel} />
        </p>
      )}
      <Status className="note" text={muted} />
      <Status className="note" text={kind === "done" ? text : ""} />
      <Alert text={kind === "done" ? "" : text}>
        {kind === "unknownCommand" && (
          <QuietButton label={t("command.sendAnyway")} onClick={sendAnyway} />
        )}
      </Alert>
      {(draft.tooLong || draft.aside) && <LongText draft={draft} />}
    </>
  );
}
