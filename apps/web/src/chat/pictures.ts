// Pictures are detected by content, never by name, and must fit in memory once decoded. The limit
// depends on the use: a "preview", a file shown "unasked" (without a click), or the "whole" file.
import { LIMITS } from "@parley/client/browser";
import { GIF } from "image-size/types/gif";
import { HEIF } from "image-size/types/heif";
import { JPG } from "image-size/types/jpg";
import { PNG } from "image-size/types/png";
import { View } from "image-size/types/view";
import { WEBP } from "image-size/types/webp";

/** SVG is left out because it can run scripts. */
const SHOWN: Readonly<Record<string, string>> = {
  png: "image/png",
  jpg: "image/jpeg",
  gif: "image/gif",
  webp: "image/webp",
  avif: "image/avif",
};
/** The library's own list would add the readers of many other formats to the page. */
const READERS = Object.entries({ png: PNG, jpg: JPG, gif: GIF, webp: WEBP, heif: HEIF });
/** A decoded pixel takes 4 bytes. Previews may be no larger than the ones this page makes. */
const PIXELS_MAX = { preview: 640 * 640, unasked: 70_000_000, whole: 70_000_000 };
/** Phones take JPEGs of up to 200 megapixels. */
const PHOTO_PIXELS_MAX = 210_000_000;

export type Use = keyof typeof PIXELS_MAX;

export interface Picture {
  readonly mediaType: string;
  readonly width: number;
  readonly height: number;
}

/** Of several images in one file, the largest counts. Throws if it can't be read. */
function readHeader(bytes: Uint8Array): { type: string; width: number; height: number } {
  const view = View.from(bytes);
  const found = READERS.find(([, reader]) => reader.validate(view));
  if (found === undefined) throw new Error("unknown format");
  const [format, reader] = found;
  const { type = format, images = [], ...first } = reader.calculate(view);
  const { width, height } = images.reduce(
    (largest, one) => (one.width * one.height > largest.width * largest.height ? one : largest),
    first,
  );
  return { type, width, height };
}

/** Undefined if it is not a picture or is too large. Never throws. */
export function pictureOf(bytes: Uint8Array, what: Use = "whole"): Picture | undefined {
  try {
    const { type, width, height } = readHeader(bytes);
    const mediaType = SHOWN[type];
    const most = type === "jpg" && what === "whole" ? PHOTO_PIXELS_MAX : PIXELS_MAX[what];
    const isShown = mediaType !== undefined && width > 0 && height > 0;
    return isShown && width * height <= most ? { mediaType, width, height } : undefined;
  } catch {
    return undefined;
  }
}

/** Why `pictureOf` refused. A "large" picture can still be shown on request. */
export function whyNotShown(bytes: Uint8Array): "heic" | "large" | "tooLarge" | "noPicture" {
  if (/^ftyp(?:he[iv][cx]|m[is]f1)/.test(String.fromCharCode(...bytes.subarray(4, 12))))
    return "heic";
  if (pictureOf(bytes) !== undefined) return "large";
  try {
    const { type, width, height } = readHeader(bytes);
    return type in SHOWN && width * height > 0 ? "tooLarge" : "noPicture";
  } catch {
    return "noPicture";
  }
}

/** Smaller pictures need no preview. */
const PREVIEWED_BYTES_MIN = 32 * 1024;
/** Longest side in pixels, and quality. The first that is small enough wins. */
const PREVIEWS = [
  [640, 0.75],
  [640, 0.5],
  [480, 0.5],
  [320, 0.5],
  [160, 0.5],
] as const;

/** Photos are decoded one at a time, because each may take hundreds of megabytes. */
let latest: Promise<Uint8Array | undefined> = Promise.resolve(undefined);

/** Undefined if no preview is needed or none can be made. */
export function previewOf(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array | undefined> {
  latest = latest.then(() => shrunk(bytes));
  return latest;
}

async function shrunk(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array | undefined> {
  const picture = bytes.length < PREVIEWED_BYTES_MIN ? undefined : pictureOf(bytes);
  if (picture === undefined) return undefined;
  try {
    return await encodePreview(
      await createImageBitmap(new Blob([bytes], { type: picture.mediaType })),
    );
  } catch {
    // This browser can't decode it, but others might.
    return undefined;
  }
}

/** An upload waits no longer for its poster. */
const POSTER_MS = 3_000;

/** A frame from just after a video's start, which is often black. Undefined if there is none. */
export async function posterOf(file: Blob): Promise<Uint8Array | undefined> {
  const video = Object.assign(document.createElement("video"), { muted: true, preload: "auto" });
  const url = URL.createObjectURL(file);
  try {
    await new Promise((resolve, reject) => {
      video.onloadedmetadata = () => {
        video.currentTime = Math.min(1, video.duration / 2);
      };
      Object.assign(video, { onseeked: resolve, onerror: reject, src: url });
      setTimeout(reject, POSTER_MS);
    });
    return await encodePreview(await createImageBitmap(video));
  } catch {
    return undefined;
  } finally {
    video.removeAttribute("src");
    video.load();
    URL.revokeObjectURL(url);
  }
}

/** Encodes the best of `PREVIEWS` that is small enough, and closes the bitmap. */
async function encodePreview(bitmap: ImageBitmap): Promise<Uint8Array | undefined> {
  try {
    for (const [side, quality] of PREVIEWS) {
      const blob = await drawn(bitmap, side, quality);
      if (blob.size <= LIMITS.filePreviewBytesMax) return new Uint8Array(await blob.arrayBuffer());
    }
    return undefined;
  } finally {
    bitmap.close();
  }
}

async function drawn(bitmap: ImageBitmap, side: number, quality: number): Promise<Blob> {
  const scale = Math.min(1, side / Math.max(bitmap.width, bitmap.height));
  const width = Math.max(1, Math.round(bitmap.width * scale));
  const height = Math.max(1, Math.round(bitmap.height * scale));
  const canvas = new OffscreenCanvas(width, height);
  const context = canvas.getContext("2d");
  context?.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  const blob = await canvas.convertToBlob({ type: "image/webp", quality });
  // Browsers that can't encode WebP return another type.
  if (blob.type === "image/webp" || context === null) return blob;
  // In a JPEG, what is transparent would turn black.
  context.globalCompositeOperation = "destination-over";
  context.fillStyle = "white";
  context.fillRect(0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob({ type: "image/jpeg", quality });
}
