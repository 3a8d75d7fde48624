// The audit log.

import {
  AUDIT_CSV_HEADER,
  type AuditEntry,
  auditCsvLine,
  auditEntries,
} from "@parley/client/browser";
import { useChat } from "../../../ui/chat-context.ts";
import { plainName, shortMoment } from "../../../ui/format.ts";
import { Button } from "../../../ui/parts.tsx";
import { SearchTable, type TabProps, useRows } from "./parts.tsx";
import { t } from "./texts.ts";

const FILE_KEPT_MS = 60_000;

const shown = (text: string) => text.trim() && plainName(text);

export function Audit({ run }: TabProps) {
  const { client } = useChat();
  const list = useRows(async (asked) => {
    const { entries, nextPageToken } = await client.call("listAudit", asked);
    return [entries, nextPageToken];
  });
  const download = async () => {
    const lines = [AUDIT_CSV_HEADER];
    for await (const entry of auditEntries(client, { text: list.text }))
      lines.push(auditCsvLine(entry));
    const href = URL.createObjectURL(new Blob(lines, { type: "text/csv" }));
    Object.assign(document.createElement("a"), { href, download: "audit-log.csv" }).click();
    setTimeout(() => URL.revokeObjectURL(href), FILE_KEPT_MS);
  };
  const actCell = ({ action, detail }: AuditEntry) => (
    <>
      {action} <small>{shown(detail)}</small>
    </>
  );
  return (
    <SearchTable
      list={list}
      searchLabel={t("audit.search")}
      keyOf={({ id }) => id}
      columns={[
        [t("audit.when"), ({ atMs }) => shortMoment(atMs)],
        [t("audit.who"), ({ actor }) => shown(actor)],
        [t("audit.what"), actCell],
        [t("audit.whom"), ({ account, room }) => shown(`${account} ${room && `#${room}`}`)],
        [t("audit.where"), ({ remote }) => remote],
      ]}
    >
      <Button label={t("audit.export")} onClick={() => run(download)} />
    </SearchTable>
  );
}
