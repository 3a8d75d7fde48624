import { type Account, type RoomEvent, RoomEventKind } from "@parley/client/browser";
import { useSyncExternalStore } from "react";
import { isolated } from "../../../text/catalogue.ts";
import { formatList } from "../../../text/locale.ts";
import { useChat } from "../../../ui/chat-context.ts";
import { momentName, personName, plainName } from "../../../ui/format.ts";
import { Icon, type IconName } from "../../../ui/icon.tsx";
import { t } from "./texts.ts";

const { ROOM_EVENT_KIND_JOINED, ROOM_EVENT_KIND_ADDED, ROOM_EVENT_KIND_LEFT } = RoomEventKind;
const { ROOM_EVENT_KIND_RENAMED, ROOM_EVENT_KIND_TOPIC } = RoomEventKind;

const ICONS: Partial<Record<RoomEventKind, IconName>> = {
  [ROOM_EVENT_KIND_JOINED]: "people",
  [ROOM_EVENT_KIND_ADDED]: "people",
  [ROOM_EVENT_KIND_LEFT]: "leave",
};

interface EventLineProps {
  readonly event: RoomEvent;
  /** A time in the day under which it stands. An event of another day shows its date. */
  readonly sinceMs: number;
}

export function EventLine({ event, sinceMs }: EventLineProps) {
  const { people } = useChat();
  const nameOf = (account: Account) => personName(people.accountOf(account.id, account) ?? account);
  const sentence = useSyncExternalStore(people.subscribe, () => sentenceOf(event, nameOf));
  if (sentence === "") return null;
  return (
    <p className="room-event">
      <Icon name={ICONS[event.kind] ?? "edit"} />
      <span>
        {sentence} <time>{momentName(event.atMs, sinceMs)}</time>
      </span>
    </p>
  );
}

/** Empty for a kind that only newer servers know. */
function sentenceOf(event: RoomEvent, nameOf: (account: Account) => string): string {
  const { kind, people, moreCount, by } = event;
  const others = moreCount > 0 ? [t("event.others", { count: moreCount })] : [];
  const names = formatList([...people.map((one) => `${isolated(nameOf(one))}`), ...others]);
  const count = people.length + moreCount;
  const name = by ? nameOf(by) : t("event.somebody");
  const text = event.text && plainName(event.text);
  switch (kind) {
    case ROOM_EVENT_KIND_JOINED:
      return t("event.joined", { names, count });
    case ROOM_EVENT_KIND_ADDED:
      return by ? t("event.added", { name, names }) : t("event.joined", { names, count });
    case ROOM_EVENT_KIND_LEFT:
      return t("event.left", { names, count });
    case ROOM_EVENT_KIND_RENAMED:
      return text ? t("event.renamedTo", { name, text }) : t("event.renamed", { name });
    case ROOM_EVENT_KIND_TOPIC:
      return text ? t("event.topicTo", { name, text }) : t("event.topic", { name });
    default:
      return "";
  }
}
