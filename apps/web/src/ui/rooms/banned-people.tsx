import type { Account } from "@parley/client/browser";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { QuietButton } from "../common/parts.tsx";
import { Person } from "../people/person.tsx";
import type { RoomPartProps } from "./members-dialog.tsx";

export function BannedPeople({ room, run, banned }: RoomPartProps & { banned: Account[] }) {
  const { client } = useChat();
  if (banned.length === 0) return null;
  const invite = ({ username }: Account) => {
    const done = t("members.isIn", { name: username });
    void run(() => client.call("inviteMember", { roomId: room.id, username }), done);
  };
  return (
    <details>
      <summary>{t("members.bannedTitle")}</summary>
      <p>{t("members.bannedHint")}</p>
      <ul className="people">
        {banned.map((account) => (
          <li key={account.id}>
            <Person account={account} />
            <QuietButton label={t("members.inviteAgain")} onClick={() => invite(account)} />
          </li>
        ))}
      </ul>
    </details>
  );
}
