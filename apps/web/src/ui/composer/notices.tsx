import { rich, t } from "../../text/t.ts";
import { serverNowMs, useAuthor, useChat } from "../common/chat-context.ts";
import { mutedText, plainName } from "../common/format.ts";
import { useStore } from "../common/hooks.ts";
import { Alert, QuietButton, Status } from "../common/parts.tsx";
import { wordsOf } from "../markdown/markdown.tsx";
import type { Draft } from "./draft.ts";
import type { Writing } from "./writing.ts";

interface NoticesProps {
  readonly writing: Writing;
  readonly draft: Draft;
  readonly isMuted: boolean;
}

export function Notices({ writing, draft, isMuted }: NoticesProps) {
  const { room, editing, replying, acts } = writing;
  const chat = useChat();
  const author = <bdi>{plainName(useAuthor(replying))}</bdi>;
  const failed = useStore(draft.uploads).find(({ failure }) => failure !== undefined);
  const wait = failed ? t("files.broken", { name: plainName(failed.name) }) : t("files.wait");
  const muted = isMuted ? t("composer.muted", { why: mutedText(room, serverNowMs(chat)) }) : "";
  const cancel = <QuietButton label={t("composer.cancel")} onClick={acts.cancel} />;
  return (
    <>
      {editing && (
        <p className="editing">
          {t("composer.editing")}{" "}
          <span className="for-keyboards">
            {rich("composer.editingKeys", { enter: <kbd>Enter</kbd>, escape: <kbd>Escape</kbd> })}
          </span>{" "}
          {cancel}
        </p>
      )}
      {replying && (
        <p className="editing">
          {rich("composer.answering", { author, excerpt: <bdi>{wordsOf(replying)}</bdi> })} {cancel}
        </p>
      )}
      <Status className="editing" text={muted} />
      <Alert text={draft.tooLong} />
      {draft.awaitsFiles && <Status className="editing" text={wait} />}
      <Alert text={draft.problem} />
    </>
  );
}
