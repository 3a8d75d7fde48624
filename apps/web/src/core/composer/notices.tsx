import { flushSync } from "react-dom";
import { useAuthor, useChat } from "../../ui/chat-context.ts";
import { plainName } from "../../ui/format.ts";
import { lazyPart } from "../../ui/lazy.tsx";
import { directionOfExcerpt } from "../../ui/markdown/markdown.tsx";
import { Summary } from "../../ui/markdown/summary.tsx";
import { Alert, QuietButton, Status } from "../../ui/parts.tsx";
import { useQuoted } from "../../ui/quoted.ts";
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
  readonly whyNot: string;
}

export function Notices({ writing, draft, whyNot }: NoticesProps) {
  const { kind, text = "" } = draft.note ?? {};
  const sendAnyway = () => {
    flushSync(() => draft.change({ ...draft.text, body: `/${draft.text.body.trimStart()}` }));
    draft.field.current?.focus();
    draft.field.current?.closest("form")?.requestSubmit();
  };
  return (
    <>
      {writing.replyToSeq > 0 && <Replying writing={writing} />}
      <Status className="note" text={whyNot && t("composer.muted", { why: whyNot })} />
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

/** After a reload, or in another tab, the list may lack the message. It is then fetched. */
function Replying({
  writing: { room, replyToSeq, replying, acts },
}: {
  readonly writing: Writing;
}) {
  const chat = useChat();
  const message = useQuoted(room.id, replyToSeq, replying) ?? undefined;
  const username = useAuthor(message);
  const author = <bdi>{plainName(chat.people.nameOf(message?.authorId ?? 0) || username)}</bdi>;
  return (
    <p className="note">
      {message?.deleted === false
        ? rich("composer.answering", {
            author,
            excerpt: (
              <bdi dir={directionOfExcerpt(message)}>
                <Summary message={message} />
              </bdi>
            ),
          })
        : t("composer.answeringEarlier")}{" "}
      <QuietButton label={t("app.cancel")} onClick={acts.cancel} />
    </p>
  );
}
