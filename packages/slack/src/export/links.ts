// Some links mean something only in this chat: a pasted address of its own, and `#name` for a room
// that has been renamed since. As links by id, they can be given their targets in another chat.
import type { Room } from "@parley/protocol";
import { findRoom, formatsIn, ROOM_SIGN, roomKeyOf } from "@parley/protocol/text";

const ADDRESS = /(<?)(https?:\/\/([^\s/]+)(\/r\/\d+(?:\/\d+)?(?:\?[\w=&]+)?))(>?)/g;

export interface Here {
  readonly rooms: readonly Room[];
  /** Under which people reach this chat. */
  readonly hosts: ReadonlySet<string>;
}

export function withLinksById(body: string, atMs: number, { rooms, hosts }: Here): string {
  if (!body.includes("#") && !body.includes("/r/")) return body;
  const formats = formatsIn(body);
  const around = (at: number, ...kinds: string[]) =>
    formats.find(({ kind, from, to }) => kinds.includes(kind) && from <= at && at < to);
  const edits: [from: number, to: number, text: string][] = [];
  for (const { index, 0: all, 1: open, 2: url, 3: host = "", 4: path, 5: close } of body.matchAll(
    ADDRESS,
  )) {
    if (!hosts.has(host) || around(index, "code", "pre") || body[index - 1] === "[") continue;
    const link = body.endsWith("](", index) ? path : `[${url}](${path})`;
    edits.push([index, index + all.length, open && close ? `${link}` : `${open}${link}${close}`]);
  }
  for (const { index } of body.matchAll(ROOM_SIGN)) {
    if (around(index, "a", "code", "pre")) continue;
    const { room, end = 0 } = findRoom(body.slice(index + 1), [rooms], atMs) ?? {};
    if (!room || roomKeyOf(body.slice(index + 1, index + 1 + end)) === roomKeyOf(room.name))
      continue;
    // As it was typed: the present name may be a private one.
    edits.push([index, index + 1 + end, `[${body.slice(index, index + 1 + end)}](/r/${room.id})`]);
  }
  edits.sort((one, other) => other[0] - one[0]);
  return edits.reduce(
    (text, [from, to, link]) => text.slice(0, from) + link + text.slice(to),
    body,
  );
}
