import type { Invite } from "@parley/client/browser";
import { personName, plainName } from "../../ui/format.ts";
import { t } from "./later-texts.ts";

export function invitation(invite: Invite | undefined): string {
  if (invite === undefined) return t("invite.bad");
  const maker = invite.maker ? personName(invite.maker) : t("name.somebody");
  if (invite.roomId === 0) return t("invite.toChat", { maker });
  return t("invite.toRoom", { maker, room: plainName(invite.roomName) });
}
