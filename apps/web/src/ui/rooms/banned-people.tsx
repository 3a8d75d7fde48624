import type { Account } from "@parley/client/browser";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { personName } from "../common/format.ts";
import { QuietButton } from "../common/parts.tsx";
import { Person } from "../people/person.tsx";
import type { RoomPartProps } from "./room-panel.tsx";

export function BannedPeople({ room, run, banned }: RoomPartProps & { banned: Account[] }) {
  const { client } = useChat();
  if (banned.length === 0) return null;
  const invite = ({ username, displayName }: Account) => {
    const done = t("members.isIn", { name: personName({ username, displayName }) });
    void run(() => client.call("inviteMember", { roomId: room.id, username }), done);
  };
  return (
    <>
      <h2>{t("members.bannedTitle")}</h2>
      <small>{t("members.bannedHint")}</small>
      <ul className="people">
        {banned.map((account) => (
          <li key={account.id}>
            <Person account={account} />
            <QuietButton label={t("members.inviteAgain")} onClick={() => invite(account)} />
          </li>
        ))}
      </ul>
    </>
  );
}
