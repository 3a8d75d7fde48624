// The people who are about to be invited, with a field for each name and address.
import { type KeyboardEvent, useEffect, useId, useRef } from "react";
import { withCommas } from "../../../text/locale.ts";
import { IconButton } from "../../../ui/icon.tsx";
import { isComposing } from "../../../ui/keyboard.ts";
import {
  type Column,
  findProblems,
  type Problems,
  withProposedUsernames,
} from "./invitee-checks.ts";
import type { Invitee } from "./invitees.ts";
import { t } from "./texts.ts";

const COLUMNS = ["displayName", "email", "username"] as const;
const TITLES = {
  displayName: "staff.name",
  email: "form.email",
  username: "form.username",
} as const;

interface InviteeTableProps {
  readonly invitees: readonly Invitee[];
  readonly needsEmail: boolean;
  readonly onChange: (invitees: Invitee[]) => void;
}

export function InviteeTable({ invitees, needsEmail, onChange }: InviteeTableProps) {
  const caption = useRef<HTMLTableCaptionElement>(null);
  // A field would bring up a phone's keyboard, which hides the table.
  useEffect(() => caption.current?.focus(), []);
  const problems = findProblems(invitees, needsEmail);
  const replace = (at: number, ...rows: Invitee[]) =>
    onChange(withProposedUsernames(invitees.toSpliced(at, 1, ...rows)));
  return (
    <table className="invitee-table">
      <caption ref={caption} tabIndex={-1}>
        {t("invite.check")}
      </caption>
      <thead>
        <tr>
          {COLUMNS.map((column) => (
            <th key={column}>{t(TITLES[column])}</th>
          ))}
          <th>
            <span className="sr-only">{t("table.actions")}</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {invitees.map((invitee, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the focus stays in place when a row goes
          <tr key={at}>
            {COLUMNS.map((column) => (
              <Cell
                key={column}
                invitee={invitee}
                column={column}
                row={at + 1}
                problem={problems[at]?.[column]}
                onChange={(changed) => replace(at, changed)}
              />
            ))}
            <td>
              <IconButton
                icon="close"
                label={t("invite.cell", { column: t("picker.remove"), row: at + 1 })}
                onClick={() => replace(at)}
              />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

interface CellProps {
  readonly invitee: Invitee;
  readonly column: Column;
  readonly row: number;
  readonly problem: Problems[Column];
  readonly onChange: (invitee: Invitee) => void;
}

function Cell({ invitee, column, row, problem, onChange }: CellProps) {
  const id = useId();
  const title = t(TITLES[column]);
  const isName = column === "displayName";
  const list = isName ? withCommas(invitee.unused) : "";
  const note = problem ? t(problem) : list && t("invite.unused", { list });
  const isUsernameGiven = invitee.isUsernameGiven || column === "username";
  return (
    <td>
      <label>
        <span>{title}</span>
        <input
          value={invitee[column]}
          dir="auto"
          data-column={column}
          inputMode={column === "email" ? "email" : "text"}
          enterKeyHint="next"
          autoComplete="off"
          autoCapitalize={isName ? "words" : "none"}
          spellCheck={false}
          aria-label={t("invite.cell", { column: title, row })}
          aria-invalid={problem !== undefined}
          aria-describedby={note ? id : undefined}
          onKeyDown={(event) => moveDownOnEnter(event, column)}
          onChange={({ target: { value } }) =>
            onChange({ ...invitee, isUsernameGiven, [column]: isName ? value : value.trim() })
          }
        />
      </label>
      {note && (
        <small id={id} className={problem && "problem"}>
          {note}
        </small>
      )}
    </td>
  );
}

/** As in a spreadsheet. Whoever ends a correction with Enter does not mean to invite everybody. */
function moveDownOnEnter(event: KeyboardEvent<HTMLElement>, column: Column): void {
  if (event.key !== "Enter" || isComposing(event)) return;
  event.preventDefault();
  const below = event.currentTarget.closest("tr")?.nextElementSibling;
  below?.querySelector<HTMLElement>(`[data-column=${column}]`)?.focus();
}
