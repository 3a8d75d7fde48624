// Removes what a JPEG, PNG or WebP file says besides its pixels, without decoding them. Only listed
// parts are kept, so unknown ones go too, as does anything after the picture's end. Colour profiles
// and animation stay, and EXIF shrinks to its orientation. Nothing here throws.

type Bytes = Uint8Array<ArrayBuffer>;

interface Stripped {
  readonly parts: readonly ArrayLike<number>[];
  /** The file had EXIF, XMP or IPTC. */
  readonly hadCameraData: boolean;
}

/** The picture without any metadata. Other files are returned as they are. */
export function withoutMetadata(file: Uint8Array): Uint8Array {
  const stripped = strip(file);
  return stripped ? join(stripped.parts) : file;
}

/**
 * A photo without its metadata, such as where and when it was taken. A file without EXIF, XMP or
 * IPTC is returned as it is: a diagram may hold its own source in a text chunk.
 */
export function withoutCameraData(file: Bytes): Bytes {
  const stripped = strip(file);
  return stripped?.hadCameraData ? join(stripped.parts) : file;
}

function strip(file: Uint8Array): Stripped | undefined {
  if (textAt(file, 0, 2) === "\xff\xd8") return stripJpeg(file);
  if (textAt(file, 1, 7) === "PNG\r\n\x1a\n") return stripPng(file);
  if (textAt(file, 0, 4) === "RIFF" && textAt(file, 8, 4) === "WEBP") return stripWebp(file);
  return undefined;
}

// ---- JPEG (ITU-T T.81, annex B)

const START_OF_SCAN = 0xda;
const END_OF_IMAGE = 0xd9;
const APP0 = 0xe0;
const APP1 = 0xe1;
const APP2 = 0xe2;
const APP13 = 0xed;
const APP14 = 0xee;
const COMMENT = 0xfe;

function stripJpeg(file: Uint8Array): Stripped {
  const parts: ArrayLike<number>[] = [[0xff, 0xd8]];
  let hadExif = false;
  let hadCameraData = false;
  for (const { marker, whole } of segmentsOf(file)) {
    const body = whole.subarray(4);
    const is = (app: number, name: string) => marker === app && startsWith(body, name);
    // The `image-size` of earlier releases overlooks a frame that comes first.
    if (marker >= 0xc0 && marker <= 0xc2 && parts.length === 1) parts.push(segment(COMMENT, []));
    const isImage = marker >= 0xc0 && marker < APP0;
    if (isImage || is(APP2, "ICC_PROFILE\0") || is(APP14, "Adobe")) parts.push(whole);
    // The zeros say that no thumbnail follows.
    if (is(APP0, "JFIF\0")) parts.push(segment(APP0, [...body.subarray(0, 12), 0, 0]));
    if (is(APP1, "Exif\0") && !hadExif) {
      const exif = orientationOnly(body);
      if (exif) parts.push(segment(APP1, [...bytesOf("Exif\0\0"), ...exif]));
      hadExif = true;
    }
    if (is(APP1, "http://ns.adobe.com/") || is(APP13, "Photoshop")) hadCameraData = true;
  }
  return { parts, hadCameraData: hadCameraData || hadExif };
}

/** A scan's segment includes its coded data. Like decoders, this skips bytes between segments. */
function* segmentsOf(file: Uint8Array): Generator<{ marker: number; whole: Uint8Array }> {
  for (let at = nextMarker(file, 2); at < file.length; ) {
    const marker = file[at + 1] ?? 0;
    if (marker === END_OF_IMAGE) return yield { marker, whole: file.subarray(at, at + 2) };
    const end = at + 2 + Math.max(2, numberAt(file, at + 2, 2));
    const next = nextMarker(file, end);
    yield { marker, whole: file.subarray(at, marker === START_OF_SCAN ? next : end) };
    at = next;
  }
}

/** Stuffed zeros, padding and restart markers begin no segment. */
function nextMarker(file: Uint8Array, from: number): number {
  for (let at = file.indexOf(0xff, from); at >= 0; at = file.indexOf(0xff, at + 1)) {
    const code = file[at + 1] ?? 0;
    if (code > 1 && code < 0xff && (code < 0xd0 || code > 0xd8)) return at;
  }
  return file.length;
}

function segment(marker: number, body: readonly number[]): number[] {
  return [0xff, marker, ...bigEndian(body.length + 2, 2), ...body];
}

// ---- PNG

/** Pixels, animation, transparency, colour and the pixels' shape. CgBI is Apple's variant. */
const PNG_KEPT =
  /^(IHDR|PLTE|IDAT|IEND|CgBI|acTL|fcTL|fdAT|tRNS|bKGD|gAMA|cHRM|sRGB|iCCP|cICP|mDC[Vv]|cLL[Ii]|sBIT|pHYs)$/;
/** A chunk's type and first bytes. ImageMagick and its like copy camera data into text. */
const PNG_CAMERA_DATA = /^(eXIf|[tzi][ET]Xt(XML:com\.adobe\.xmp|Raw profile type|exif:))/;

function stripPng(file: Uint8Array): Stripped {
  const parts: ArrayLike<number>[] = [file.subarray(0, 8)];
  let hadCameraData = false;
  for (let at = 8, type = ""; at < file.length && type !== "IEND"; ) {
    const whole = file.subarray(at, at + 12 + numberAt(file, at, 4));
    type = textAt(whole, 4, 4);
    if (PNG_KEPT.test(type)) parts.push(whole);
    const exif = type === "eXIf" && orientationOnly(whole.subarray(8, -4));
    if (exif) {
      const chunk = [...bytesOf(type), ...exif];
      parts.push(bigEndian(exif.length, 4), chunk, bigEndian(crc32(chunk), 4));
    }
    hadCameraData ||= PNG_CAMERA_DATA.test(textAt(whole, 4, 24));
    at += whole.length;
  }
  return { parts, hadCameraData };
}

/** Browsers have no `node:zlib`. */
function crc32(bytes: readonly number[]): number {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc;
}

// ---- WebP (RFC 9649)

const WEBP_KEPT = /^(VP8[ L]|ALPH|ANIM|ANMF|ICCP)$/;
const HAS_EXIF = 0x08;
const HAS_XMP = 0x04;

function stripWebp(file: Uint8Array): Stripped {
  const riff = file.subarray(0, 8 + numberAt(file, 4, 4, true));
  const chunks: ArrayLike<number>[] = [];
  let header: number[] = [];
  let keptFlags = 0;
  let hadCameraData = false;
  for (let at = 12; at < riff.length; ) {
    const size = numberAt(riff, at + 4, 4, true);
    const whole = riff.subarray(at, at + 8 + size + (size % 2));
    const type = textAt(whole, 0, 4);
    if (type === "VP8X" && at === 12) header = [...whole.subarray(8, 18)];
    if (WEBP_KEPT.test(type)) chunks.push(whole);
    const exif = type === "EXIF" && orientationOnly(whole.subarray(8));
    if (exif) {
      chunks.push(riffHead(type, exif.length), exif);
      keptFlags = HAS_EXIF;
    }
    hadCameraData ||= type === "EXIF" || type === "XMP ";
    at += whole.length;
  }
  const [flags, ...canvas] = header;
  const changed = (flags ?? 0) & ~HAS_XMP & (~HAS_EXIF | keptFlags);
  const extended = flags === undefined ? [] : [...riffHead("VP8X", 10), changed, ...canvas];
  const body = join([bytesOf("WEBP"), extended, join(chunks)]);
  return { parts: [riffHead("RIFF", body.length), body], hadCameraData };
}

function riffHead(type: string, size: number): number[] {
  return [...bytesOf(type), ...bigEndian(size, 4).reverse()];
}

// ---- EXIF

const ORIENTATION = 0x0112;
const SHORT = 3;

/** New EXIF data with nothing but the orientation. Undefined if the picture needs no turning. */
function orientationOnly(exif: Uint8Array): number[] | undefined {
  const tiff = exif.subarray(startsWith(exif, "Exif\0") ? 6 : 0);
  const isLittleEndian = startsWith(tiff, "II");
  const read = (at: number, length: number) => numberAt(tiff, at, length, isLittleEndian);
  const directory = read(4, 4);
  const end = Math.min(tiff.length, directory + 2 + 12 * read(directory, 2));
  for (let at = directory + 2; at < end; at += 12) {
    if (read(at, 2) !== ORIENTATION || read(at + 2, 2) !== SHORT) continue;
    const turn = read(at + 8, 2);
    if (turn < 2 || turn > 8) return undefined;
    const entry = [...bigEndian(ORIENTATION, 2), 0, SHORT, 0, 0, 0, 1, 0, turn, 0, 0];
    // The header, a directory of one entry, and no next directory.
    return [...bytesOf("MM\0*"), 0, 0, 0, 8, 0, 1, ...entry, 0, 0, 0, 0];
  }
  return undefined;
}

// ---- Bytes

/** Bytes past the end count as zeros. */
function numberAt(bytes: Uint8Array, at: number, length: number, isLittleEndian = false): number {
  let value = 0;
  for (let digit = 0; digit < length; digit += 1)
    value = value * 256 + (bytes[at + (isLittleEndian ? length - 1 - digit : digit)] ?? 0);
  return value;
}

function bigEndian(value: number, length: number): number[] {
  return Array.from({ length }, (_, at) => (value >>> (8 * (length - 1 - at))) & 0xff);
}

function textAt(bytes: Uint8Array, at: number, length: number): string {
  return String.fromCharCode(...bytes.subarray(at, at + length));
}

function startsWith(bytes: Uint8Array, text: string): boolean {
  return textAt(bytes, 0, text.length) === text;
}

function bytesOf(text: string): number[] {
  return Array.from(text, (character) => character.charCodeAt(0));
}

function join(parts: readonly ArrayLike<number>[]): Bytes {
  const joined = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}
