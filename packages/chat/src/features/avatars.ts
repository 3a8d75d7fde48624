// Pictures of people. An account carries only the version; clients fetch the bytes and cache them.
import { LIMITS } from "@parley/protocol";
import { withoutMetadata } from "@parley/protocol/picture-metadata";
import { JPG } from "image-size/types/jpg";
import { PNG } from "image-size/types/png";
import { WEBP } from "image-size/types/webp";
import { checkRank, denied, ensure, invalid, isWhole, tooLarge } from "../checks.ts";
import type { Feature } from "../feature.ts";
import { erasedWithAccount } from "../feature.ts";
import { read, write } from "../operation.ts";
import { contentHash } from "../sql/hash.ts";
import { blob, int, rowId, Table, text } from "../sql/table.ts";
import { knownAccount, knows } from "../state/access.ts";
import type { ApplyContext } from "../state/context.ts";
import type { AccountRow } from "../state/tables.ts";
import { accountView } from "../state/views.ts";
import { STATE_VERSION_0_2_0 } from "../state-version.ts";
import { manages } from "./bot-store.ts";

export const AVATARS = new Table("avatars", {
  tag: 15,
  columns: { accountId: rowId, version: int, mediaType: text, data: blob },
});

type Formats = Readonly<Record<string, typeof PNG>>;

/** SVG is left out because it can run scripts. */
const FORMATS = { "image/png": PNG, "image/jpeg": JPG, "image/webp": WEBP };
const NO_PICTURE = "A picture must be a PNG, JPEG or WebP file.";

const setAvatar = write("setAvatar", {
  since: STATE_VERSION_0_2_0,
  costUs: 2_000,
  isRateLimited: true,
  // Not in `normalise`, or the leader would refuse the pictures that older nodes pass on.
  prepare({ data, accountId }) {
    checkBytes(data);
    return { data: withoutMetadata(data), accountId, mediaType: "" };
  },
  // Not in apply: a later version of the library may judge the same bytes differently.
  normalise: (draft) => ({ ...draft, mediaType: mediaTypeOf(draft.data) }),
  normalised: "The picture's type",
  check({ data, accountId, mediaType }) {
    checkBytes(data);
    ensure(isWhole(accountId), "The account id is out of range.");
    ensure(data.length === 0 || Object.hasOwn(FORMATS, mediaType), NO_PICTURE, "avatar");
  },
  retryKey: ({ data, accountId }) => [accountId, contentHash([data])],
  audit: ({ accountId }, { caller }) =>
    [0, caller.accountId].includes(accountId)
      ? undefined
      : { action: "account.picture", accountId },
  apply(context, actor, { data, accountId, mediaType }) {
    const account = knownAccount(context, actor, accountId || actor.id);
    const version = data.length === 0 ? 0 : context.revision;
    if (account !== actor && !manages(context.state, actor, account.id)) {
      if (version !== 0) throw denied("You can only set your own picture.");
      checkRank(actor, "admin", "remove someone else's picture");
    }
    if (version === 0) dropAvatar(context, account);
    else context.db.put(AVATARS, { accountId: account.id, version, mediaType, data });
    if (version !== account.avatarVersion)
      context.publishAccount(account, { avatarVersion: version });
    return { account: accountView(account) };
  },
});

const getAvatar = read("getAvatar", {
  answer(context, asker, { accountId }) {
    if (!knows(context, asker, context.account(accountId))) return {};
    const avatar = context.db.get(AVATARS.byKey, accountId);
    // Parley 0.2 stored pictures with their metadata.
    return avatar ? { ...avatar, data: withoutMetadata(avatar.data) } : {};
  },
});

function dropAvatar({ db }: ApplyContext, { id }: AccountRow): void {
  db.delete(AVATARS, db.all(AVATARS.byKey, id));
}

export function checkBytes({ length }: Uint8Array): void {
  const { avatarBytesMax: max } = LIMITS;
  if (length > max) throw tooLarge(`A picture can be at most ${max / 1024} KiB.`, "avatar", max);
}

/** Throws unless the header describes a small picture. The pixels are never decoded here. */
export function mediaTypeOf(data: Uint8Array, more: Formats = {}): string {
  if (data.length === 0) return "";
  checkBytes(data);
  const header = headerOf(data, { ...FORMATS, ...more });
  if (!header?.sides.every((side) => side > 0)) throw invalid(NO_PICTURE, "avatar");
  const { avatarSidePixelsMax: max } = LIMITS;
  if (header.sides.some((side) => side > max))
    throw tooLarge(`A picture can be at most ${max} × ${max} pixels.`, "avatar_pixels", max);
  return header.mediaType;
}

function headerOf(
  bytes: Uint8Array,
  formats: Formats,
): { mediaType: string; sides: number[] } | undefined {
  // The library reads past the end of a view into its buffer, so it gets a copy.
  const data = new Uint8Array(bytes);
  try {
    for (const [mediaType, format] of Object.entries(formats)) {
      if (!format.validate(data)) continue;
      const { width, height } = format.calculate(data);
      return { mediaType, sides: [width, height, ...(format === JPG ? frameSides(data) : [])] };
    }
  } catch {
    // The header is cut off or damaged.
  }
  return undefined;
}

/** A crafted JPEG can show the library one frame header and a browser another, so all count. */
function* frameSides(data: Uint8Array): Generator<number> {
  const view = new DataView(data.buffer);
  for (let at = 0; at + 9 < data.length; at += 1) {
    const isFrame = [0xffc0, 0xffc1, 0xffc2, 0xffc3, 0xffc9, 0xffca].includes(view.getUint16(at));
    // Decoders insist that the length fits the number of components.
    if (isFrame && view.getUint16(at + 2) === 8 + 3 * view.getUint8(at + 9))
      yield* [view.getUint16(at + 5), view.getUint16(at + 7)];
  }
}

export const AVATARS_FEATURE: Feature = {
  operations: [setAvatar, getAvatar],
  tables: [erasedWithAccount(AVATARS)],
};
