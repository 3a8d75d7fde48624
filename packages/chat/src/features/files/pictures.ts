// Checks the small pictures that the state itself holds: avatars, emoji and the team's logo.
import { en, LIMITS } from "@parley/protocol";
import { JPG } from "image-size/types/jpg";
import { PNG } from "image-size/types/png";
import { View } from "image-size/types/view";
import { WEBP } from "image-size/types/webp";
import { invalid, tooLarge } from "../../validation/checks.ts";
import { texts } from "./texts.ts";

type Formats = Readonly<Record<string, typeof PNG>>;

/** SVG is left out because it can run scripts. */
export const FORMATS = { "image/png": PNG, "image/jpeg": JPG, "image/webp": WEBP };
export const NO_PICTURE = texts.pictureFormat;

export function checkBytes({ length }: Uint8Array, max: number = LIMITS.avatarBytesMax): void {
  if (length > max) throw tooLarge(en`A picture can be at most ${max / 1024} KiB.`, "avatar", max);
}

/** Throws unless the header describes a small picture. The pixels are never decoded here. */
export function mediaTypeOf(data: Uint8Array, more: Formats = {}, bytesMax?: number): string {
  if (data.length === 0) return "";
  checkBytes(data, bytesMax);
  const header = headerOf(data, { ...FORMATS, ...more });
  if (!header?.sides.every((side) => side > 0)) throw invalid(NO_PICTURE, "avatar");
  const { avatarSidePixelsMax: max } = LIMITS;
  if (header.sides.some((side) => side > max))
    throw tooLarge(texts.picturePixels({ max }), "avatar_pixels", max);
  return header.mediaType;
}

function headerOf(
  bytes: Uint8Array,
  formats: Formats,
): { mediaType: string; sides: number[] } | undefined {
  // The library can read past the end of a view into its buffer, so it gets a copy.
  const view = View.from(new Uint8Array(bytes));
  try {
    for (const [mediaType, format] of Object.entries(formats)) {
      if (!format.validate(view)) continue;
      const { width, height } = format.calculate(view);
      return { mediaType, sides: [width, height, ...(format === JPG ? frameSides(view) : [])] };
    }
  } catch {
    // The header is cut off or damaged.
  }
  return undefined;
}

/** A crafted JPEG can show the library one frame header and a browser another, so all count. */
function* frameSides(view: DataView): Generator<number> {
  for (let at = 0; at + 9 < view.byteLength; at += 1) {
    const isFrame = [0xffc0, 0xffc1, 0xffc2, 0xffc3, 0xffc9, 0xffca].includes(view.getUint16(at));
    // Decoders insist that the length fits the number of components.
    if (isFrame && view.getUint16(at + 2) === 8 + 3 * view.getUint8(at + 9))
      yield* [view.getUint16(at + 5), view.getUint16(at + 7)];
  }
}
