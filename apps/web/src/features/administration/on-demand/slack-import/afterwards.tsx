// What the owner does after an import: let people in, and correct what went wrong.
import {
  inviteWaiting,
  passwordPath,
  type WaitingPerson,
  waitingPeople,
} from "@parley/client/browser";
import { useState } from "react";
import { problemText } from "../../../../text/problem-text.ts";
import { useChat } from "../../../../ui/chat-context.ts";
import { Field } from "../../../../ui/form.tsx";
import { useAction, useLoaded } from "../../../../ui/hooks.ts";
import { Alert, Button, PrimaryButton, Status } from "../../../../ui/parts.tsx";
import { SettingGroup, SettingRow } from "../../../../ui/setting.tsx";
import { type ScreenProps, useAsk, useEntrance } from "../parts.tsx";
import { t } from "./texts.ts";

const PROBLEMS_SHOWN_MAX = 10;

export function Afterwards({ run, onUndone }: ScreenProps & { readonly onUndone: () => void }) {
  const { client } = useChat();
  const { value: waiting = [], reload } = useLoaded(() => waitingPeople(client));
  const ask = useAsk(reload);
  const reassign = () =>
    ask({
      title: t("move.reassign"),
      action: t("move.reassignAction"),
      isDanger: true,
      fields: (
        <>
          <Field name="from" label={t("move.from")} required autoCapitalize="none" />
          <Field name="to" label={t("move.to")} required autoCapitalize="none" />
          <p>{t("move.reassignWarning")}</p>
        </>
      ),
      async submit(value) {
        const [from = "", to = ""] = ["from", "to"].map((one) =>
          value(one).trim().replace(/^@/, ""),
        );
        const idOf = async (username: string) =>
          (await client.call("getAccount", { username })).account?.id ?? 0;
        const request = { accountId: await idOf(from), receiverId: await idOf(to) };
        while (!(await client.call("reassignImported", request)).done);
        return <p role="status">{t("move.reassigned", { from, to })}</p>;
      },
    });
  const undo = async () => {
    const { messages, rooms, accounts, ...kept } = await client.call("previewUndoImports");
    const stays = {
      messages: kept.keptMessages,
      rooms: kept.keptRooms,
      accounts: kept.keptAccounts,
    };
    ask({
      title: t("move.undo"),
      action: t("move.undoAction"),
      isDanger: true,
      fields: (
        <>
          <p>{t("move.undoGoes", { messages, rooms, accounts })}</p>
          <p>{t("move.undoStays", stays)}</p>
        </>
      ),
      async submit() {
        while (!(await client.call("undoImports")).done);
        onUndone();
        return <p role="status">{t("move.undone")}</p>;
      },
    });
  };
  return (
    <SettingGroup title={t("move.after")}>
      {waiting.length > 0 && <Invitations waiting={waiting} />}
      <SettingRow label={t("move.reassign")} hint={t("move.reassignHint")}>
        <Button label={t("move.reassignAction")} onClick={reassign} />
      </SettingRow>
      <SettingRow label={t("move.undo")} hint={t("move.undoHint")}>
        <Button label={t("move.undoAction")} onClick={() => run(undo)} />
      </SettingRow>
    </SettingGroup>
  );
}

function Invitations({ waiting }: { readonly waiting: readonly WaitingPerson[] }) {
  const { client } = useChat();
  const { mail = false, passwordsOff, provider = "" } = useEntrance() ?? {};
  const { run, isBusy, problem } = useAction();
  const [{ status, problems }, setOutcome] = useState({ status: "", problems: [] as string[] });
  const invite = async (byMail: boolean) => {
    const [links, failed]: [string[][], string[]] = [[], []];
    const all = await waitingPeople(client);
    for (const person of all) {
      const { secret, problem: cause } = await inviteWaiting(client, person, byMail);
      const { username, name, email } = person;
      if (secret) links.push([username, name, email, location.origin + passwordPath(secret)]);
      if (cause) failed.push(t("move.notInvited", { name: username, problem: problemText(cause) }));
    }
    if (links.length > 0) download([["username", "name", "email", "link"], ...links]);
    const counts = { mails: all.length - links.length - failed.length, links: links.length };
    setOutcome({
      status: t("move.invited", counts),
      problems: failed.slice(0, PROBLEMS_SHOWN_MAX),
    });
  };
  const byLinks = passwordsOff ? t("move.inviteByProvider", { provider }) : t("move.inviteByLinks");
  return (
    <>
      <SettingRow
        label={t("move.waiting", { count: waiting.length })}
        hint={mail ? t("move.inviteByMail") : byLinks}
      >
        {mail && (
          <PrimaryButton
            label={t("move.invite")}
            disabled={isBusy}
            onClick={() => run(() => invite(true))}
          />
        )}
        {!passwordsOff && (
          <Button
            label={t("move.download")}
            disabled={isBusy}
            onClick={() => run(() => invite(false))}
          />
        )}
      </SettingRow>
      <Status text={status} className="setting-row" />
      <Alert text={problem} />
      {problems.map((text) => (
        <Alert key={text} text={text} />
      ))}
    </>
  );
}

/** No cell becomes a formula. Without the mark, Excel misreads accents. */
function download(rows: readonly string[][]): void {
  const cell = (text: string) => `"${text.replace(/^(?=[=+@-])/, "'").replaceAll('"', '""')}"`;
  const lines = rows.map((cells) => `${cells.map(cell).join()}\r\n`);
  const href = URL.createObjectURL(new Blob(["\ufeff", ...lines], { type: "text/csv" }));
  Object.assign(document.createElement("a"), { href, download: "parley-links.csv" }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
