// What waits for a decision: conflicts, credentials that are paused or of unknown issuer, and apps
// that get more than their scopes allow.

import { type AccountConflict, type AppBeyondScopes, textFromWire } from "@parley/client/browser";
import { inPageLanguage } from "../../../text/server-words.ts";
import { useChat } from "../../../ui/chat-context.ts";
import { personName, shortMoment } from "../../../ui/format.ts";
import { useLoaded } from "../../../ui/hooks.ts";
import { type Closable, Modal } from "../../../ui/modal.tsx";
import { useOpenDialog } from "../../../ui/open-dialog.ts";
import { Alert, Button, Status } from "../../../ui/parts.tsx";
import { useRefresh } from "../../../ui/refresh.ts";
import { BotsDialog } from "../../apps/bots/on-demand/dialogs.tsx";
import { CredentialList, sourceName } from "./credentials.tsx";
import { t } from "./texts.ts";

/** The servers go through all accounts for it. */
const REFRESH_MS = 30_000;

function useReview() {
  const { client } = useChat();
  const review = useLoaded(() => client.call("reviewAccess"));
  useRefresh(review.reload, REFRESH_MS);
  return review;
}

/** For the overview. It draws nothing while there is nothing to review. */
export function ReviewNotice() {
  const open = useOpenDialog();
  const { value, problem } = useReview();
  const conflicts = value?.conflicts.length ?? 0;
  const paused = value?.paused.length ?? 0;
  const waiting = [
    conflicts > 0 && t("review.conflictCount", { count: conflicts }),
    paused > 0 && t("review.pausedCount", { count: paused }),
  ].filter(Boolean);
  const lessUrgent = [
    value?.unknownIssuer.length && t("review.unknown"),
    value?.beyondScopes?.apps.length && t("review.apps"),
  ].filter(Boolean);
  const text = waiting.join(" ") || lessUrgent.join(" · ") || problem;
  if (text === "") return null;
  return (
    <div className={waiting.length > 0 ? "review toggle notice" : "review toggle"}>
      <span role="status">{text}</span>
      <Button label={t("review.open")} onClick={() => open(ReviewDialog)} />
    </div>
  );
}

function ReviewDialog({ onClose }: Closable) {
  const open = useOpenDialog();
  const { value, problem } = useReview();
  const { conflicts = [], paused = [], unknownIssuer = [] } = value ?? {};
  const credentials = [...paused, ...unknownIssuer];
  const apps = value?.beyondScopes?.apps ?? [];
  const isEmpty = value !== undefined && conflicts.length + credentials.length + apps.length === 0;
  return (
    <Modal title={t("review.title")} className="wide" onClose={onClose}>
      <Alert text={problem} />
      {isEmpty && <Status className="empty" text={t("review.empty")} />}
      {conflicts.length > 0 && <Conflicts conflicts={conflicts} />}
      <CredentialList
        title={t("review.paused")}
        about={t("review.pausedText")}
        credentials={paused}
      />
      <CredentialList
        title={t("review.unknown")}
        about={t("review.unknownText")}
        credentials={unknownIssuer}
      />
      {apps.length > 0 && <AppsBeyondScopes apps={apps} />}
      {[...credentials, ...apps].some(({ account }) => account?.bot) && (
        <div className="row-buttons">
          <Button label={t("review.bots")} onClick={() => open(BotsDialog)} />
        </div>
      )}
    </Modal>
  );
}

function AppsBeyondScopes({ apps }: { readonly apps: readonly AppBeyondScopes[] }) {
  return (
    <section className="credentials">
      <h3>{t("review.apps")}</h3>
      <p className="soft">{t("review.appsText")}</p>
      <ul className="people">
        {apps.map(({ account, events }) => (
          <li key={account?.id}>
            <span className="person">
              <b>{account && personName(account)}</b>
              <small>{events.join(", ")}</small>
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Conflicts({ conflicts }: { readonly conflicts: readonly AccountConflict[] }) {
  return (
    <section className="credentials">
      <h3>{t("review.conflicts")}</h3>
      <ul className="people">
        {conflicts.map(({ account, source, problem, problemReference, atMs }) => (
          <li key={[account?.id, source].join()}>
            <span className="person">
              <b>{account && personName(account)}</b>
              {inPageLanguage(textFromWire(problem, problemReference))}
              <small>
                {t("review.source", { source: sourceName(source), when: shortMoment(atMs) })}
              </small>
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
