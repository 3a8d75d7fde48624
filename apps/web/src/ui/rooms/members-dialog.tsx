import {
  bannedFrom,
  type ParleyClient,
  type Room,
  type RoomMember,
  RoomVisibility,
} from "@parley/client/browser";
import { useState } from "react";
import { t } from "../../text/t.ts";
import { useChat, useShown } from "../common/chat-context.ts";
import { Choice } from "../common/form.tsx";
import { DAY_MS, HOUR_MS, isRoomAdmin, isRoomOwner, plainName } from "../common/format.ts";
import { type Run, useAction, useLoaded } from "../common/hooks.ts";
import { Modal, type RoomDialogProps } from "../common/modal.tsx";
import { Alert, QuietButton } from "../common/parts.tsx";
import { BannedPeople } from "./banned-people.tsx";
import { InviteForm } from "./invite-form.tsx";
import { InviteLinks } from "./invite-links.tsx";
import { MemberRow } from "./member-row.tsx";
import { RoomSettings } from "./room-form.tsx";

const PAGE = 200;
const MUTES: readonly [number, string][] = [
  [HOUR_MS, t("members.hour")],
  [DAY_MS, t("members.day")],
  [7 * DAY_MS, t("members.week")],
  [0, t("members.always")],
];

export interface RoomPartProps {
  readonly room: Room;
  readonly run: Run;
}

export function MembersDialog({ room, onClose }: RoomDialogProps) {
  const { client } = useChat();
  const action = useAction();
  const [muteMs, setMuteMs] = useState(HOUR_MS);
  const [wanted, setWanted] = useState(0);
  const key = [room.id, room.role, room.memberCount, wanted].join();
  const loaded = useLoaded(() => loadMembers(client, room, wanted), key);
  const { members = [], banned = [], hasMore = false } = loaded.value ?? {};
  useShown(members.flatMap(({ account }) => account?.id ?? []));
  const run: Run = (work, done) => action.run(() => work().then(loaded.reload), done);
  const named = { room: plainName(room.name) };
  const exit = (operation: "leaveRoom" | "deleteRoom", question: string) => () =>
    confirm(question) &&
    action.run(() => client.call(operation, { roomId: room.id }).then(onClose));
  const leave = exit("leaveRoom", t("members.confirmLeave", named));
  const remove = exit("deleteRoom", t("members.confirmDelete", named));
  const isAdmin = isRoomAdmin(room);
  const isPublic = room.visibility === RoomVisibility.ROOM_VISIBILITY_PUBLIC;
  const more = t("members.more", { shown: members.length, all: room.memberCount });
  return (
    <Modal title={t("members.title", named)} onClose={onClose} className="wide">
      {room.topic !== "" && (
        <p>
          <bdi>{plainName(room.topic)}</bdi>
        </p>
      )}
      <InviteForm room={room} run={run} />
      <p role="status">{action.status}</p>
      <Alert text={action.problem || loaded.problem} />
      {(isPublic || isAdmin) && <InviteLinks room={room} run={run} />}
      <ul className="people">
        {members.map((one) => (
          <MemberRow key={one.account?.id} room={room} run={run} member={one} muteMs={muteMs} />
        ))}
      </ul>
      {hasMore && (
        <QuietButton label={more} onClick={() => setWanted(Math.max(wanted, members.length) + 1)} />
      )}
      {isAdmin && (
        <Choice label={t("members.muteFor")} value={muteMs} options={MUTES} onChange={setMuteMs} />
      )}
      <BannedPeople room={room} run={run} banned={banned} />
      {isAdmin && <RoomSettings room={room} run={run} />}
      <footer className="row-buttons">
        <QuietButton label={t("members.leave")} onClick={leave} />
        {isRoomOwner(room) && <QuietButton label={t("members.deleteRoom")} onClick={remove} />}
      </footer>
    </Modal>
  );
}

/** Loads whole pages up to `count` members. Bans come with them, so the layout shifts only once. */
async function loadMembers(client: ParleyClient, room: Room, count: number) {
  // Older servers can't list bans.
  const bans = isRoomAdmin(room) ? bannedFrom(client, room.id).catch(() => []) : [];
  const members: RoomMember[] = [];
  let pageToken = "";
  do {
    const page = await client.call("listMembers", { roomId: room.id, pageSize: PAGE, pageToken });
    members.push(...page.members);
    pageToken = page.nextPageToken;
  } while (pageToken !== "" && members.length < count);
  const banned = (await bans).flatMap(({ account }) => account ?? []);
  return { members, banned, hasMore: pageToken !== "" };
}
