import { type Account, mayNotWrite, type RoomMember, RoomRole } from "@parley/client/browser";
import { t } from "../../text/t.ts";
import { serverNowMs, useBlocked, useChat } from "../common/chat-context.ts";
import { Select } from "../common/form.tsx";
import { isRoomAdmin, isRoomOwner, momentName, plainName } from "../common/format.ts";
import { QuietButton } from "../common/parts.tsx";
import { Person } from "../people/person.tsx";
import type { RoomPartProps } from "./members-dialog.tsx";

const ROLES: readonly [RoomRole, string][] = [
  [RoomRole.ROOM_ROLE_MEMBER, t("members.member")],
  [RoomRole.ROOM_ROLE_ADMIN, t("members.admin")],
  [RoomRole.ROOM_ROLE_OWNER, t("members.owner")],
];

interface MemberProps extends RoomPartProps {
  readonly member: RoomMember;
  readonly muteMs: number;
}

export function MemberRow(props: MemberProps) {
  const chat = useChat();
  const { account, role, writeForbiddenUntilMs: untilMs } = props.member;
  if (account === undefined) return null;
  const nowMs = serverNowMs(chat);
  const isMuted = mayNotWrite(props.member, nowMs);
  const [, roleName = ""] = ROLES.find(([one]) => one === role) ?? [];
  return (
    <li>
      <Person account={account} also={role === RoomRole.ROOM_ROLE_MEMBER ? [] : [roleName]} />
      {isMuted && (
        <small>
          {untilMs > 0
            ? t("members.mutedUntil", { when: momentName(untilMs, nowMs) })
            : t("members.muted")}
        </small>
      )}
      <span className="spacer" />
      {account.id !== chat.accountId && <Actions {...props} account={account} isMuted={isMuted} />}
    </li>
  );
}

function Actions(props: MemberProps & { readonly account: Account; readonly isMuted: boolean }) {
  const { room, run, member, muteMs, account, isMuted } = props;
  const { client } = useChat();
  const isBlocked = useBlocked().has(account.id);
  const { username } = account;
  const name = plainName(username);
  const target = { roomId: room.id, username };
  const block = () => {
    const done = t(isBlocked ? "members.isUnblocked" : "members.isBlocked", { name });
    void run(() => client.call("block", { username, blocked: !isBlocked }), done);
  };
  const setRole = (role: RoomRole) =>
    run(() => client.call("setRole", { ...target, role }), t("members.done"));
  const mute = () => {
    const request = { ...target, muted: !isMuted, durationMs: isMuted ? 0 : muteMs };
    const done = t(isMuted ? "members.canWrite" : "members.cantWrite", { name });
    void run(() => client.call("muteMember", request), done);
  };
  const remove = (ban: boolean) => {
    if (!confirm(t(ban ? "members.banQuestion" : "members.removeQuestion", { name }))) return;
    const done = t(ban ? "members.banned" : "members.removed", { name });
    void run(() => client.call("removeMember", { ...target, ban }), done);
  };
  const roleLabel = t("members.role", { name });
  return (
    <>
      <QuietButton label={t(isBlocked ? "members.unblock" : "members.block")} onClick={block} />
      {isRoomOwner(room) && (
        <Select label={roleLabel} value={member.role} options={ROLES} onChange={setRole} />
      )}
      {isRoomAdmin(room) && member.role < room.role && (
        <>
          <QuietButton label={t(isMuted ? "members.unmute" : "members.mute")} onClick={mute} />
          <QuietButton label={t("members.remove")} onClick={() => remove(false)} />
          <QuietButton label={t("members.ban")} onClick={() => remove(true)} />
        </>
      )}
    </>
  );
}
