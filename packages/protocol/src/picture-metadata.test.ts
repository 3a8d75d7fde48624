import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { withoutCameraData, withoutMetadata } from "./picture-metadata.ts";

// Files are written as strings of bytes.
const bytes = (file: string) => new Uint8Array(Buffer.from(file, "latin1"));
const text = (file: Uint8Array) => Buffer.from(file).toString("latin1");
const big = (value: number, length = 4) =>
  text(Buffer.from(value.toString(16).padStart(2 * length, "0"), "hex"));
const little = (value: number) => [...big(value)].reverse().join("");

const segment = (marker: string, body: string) => `\xff${marker}${big(body.length + 2, 2)}${body}`;
const jpeg = (...segments: string[]) => `\xff\xd8${segments.join("")}\xff\xd9`;
const chunk = (type: string, body = "") =>
  big(body.length) + type + body + big(crc32(bytes(type + body)));
const png = (...chunks: string[]) =>
  `\x89PNG\r\n\x1a\n${chunk("IHDR", "thirteen byte")}${chunks.join("")}${chunk("IEND")}`;
const riff = (type: string, body: string) =>
  type + little(body.length) + body + "\0".repeat(body.length % 2);
const webp = (flags: string, ...chunks: string[]) =>
  riff("RIFF", `WEBP${riff("VP8X", `${flags}\0\0\0canvas`)}${chunks.join("")}`);

/** The camera's make, then an orientation. */
const exif = (turn: string) =>
  `II*\0\x08\0\0\0\x02\0\x0f\x01\x02\0\x04\0\0\0home\x12\x01\x03\0\x01\0\0\0${turn}\0\0\0\0\0\0\0`;
const TURNED = "MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0";
const JFIF = "JFIF\0\x01\x01\0\0\x01\0\x01";
const COLOUR = segment("\xe2", "ICC_PROFILE\0wide") + segment("\xee", "Adobe cmyk");
const FRAME = segment("\xdb", "tables") + segment("\xc2", "frame");
const SCAN = `${segment("\xda", "scan")}coded \xff\0 and \xff\xd3 restarted`;
const PIXELS = chunk("iCCP", "wide") + chunk("acTL", "moves") + chunk("IDAT", "pixels");
const FRAMES = riff("ICCP", "wide") + riff("ANIM", "moves") + riff("ANMF", "pixels!");

const PHOTOS = {
  "a JPEG": [
    `${jpeg(
      segment("\xe0", `${JFIF}\x01\x01rgb`),
      segment("\xe1", `Exif\0\0${exif("\x06")}${jpeg(SCAN)}`),
      segment("\xe1", "http://ns.adobe.com/xap/1.0/\0home"),
      segment("\xed", "Photoshop 3.0\0home"),
      segment("\xe2", "MPF\0home"),
      COLOUR,
      FRAME,
      "home\xff",
      SCAN,
      segment("\xfe", "home"),
      SCAN,
    )}${jpeg(SCAN)}home`,
    jpeg(
      segment("\xe0", `${JFIF}\0\0`),
      segment("\xe1", `Exif\0\0${TURNED}`),
      COLOUR,
      FRAME,
      SCAN,
      SCAN,
    ),
  ],
  "an upright JPEG that is cut off": [
    `\xff\xd8${segment("\xe1", `Exif\0\0${exif("\x01")}`)}${FRAME}${SCAN}`,
    `\xff\xd8${FRAME}${SCAN}`,
  ],
  "a PNG": [
    `${png(chunk("eXIf", exif("\x06")), chunk("tIME", "noon"), PIXELS, chunk("tEXt", "By\0me"))}home`,
    png(chunk("eXIf", TURNED), PIXELS),
  ],
  "a PNG with XMP": [png(chunk("iTXt", "XML:com.adobe.xmp\0home"), PIXELS), png(PIXELS)],
  "a PNG with EXIF as text": [png(PIXELS, chunk("zTXt", "Raw profile type exif\0")), png(PIXELS)],
  "a WebP": [
    `${webp("\x2e", FRAMES, riff("EXIF", exif("\x06")), riff("XMP ", "home!"), riff("mine", "x"))}home`,
    webp("\x2a", FRAMES, riff("EXIF", TURNED)),
  ],
  "an upright WebP": [webp("\x2a", FRAMES, riff("EXIF", exif("\x01"))), webp("\x22", FRAMES)],
} as const;

test.each(Object.entries(PHOTOS))("%s keeps only what makes its look", (_, [photo, bare]) => {
  expect(text(withoutMetadata(bytes(photo)))).toBe(bare);
  expect(text(withoutCameraData(bytes(photo)))).toBe(bare);
  expect(text(withoutMetadata(bytes(bare)))).toBe(bare);
});

test("an attachment without camera data is not changed", () => {
  const diagram = png(chunk("tEXt", "source\0boxes and arrows"), PIXELS);
  for (const file of [diagram, "\xff\xd8 by chance", "plain text", ""])
    expect(text(withoutCameraData(bytes(file)))).toBe(file);
  expect(text(withoutMetadata(bytes(diagram)))).toBe(png(PIXELS));
});

test("a damaged picture is never an error, and hardly grows", async () => {
  const photos = fc.constantFrom(...Object.values(PHOTOS).map(([photo]) => photo));
  const flips = fc.array(fc.tuple(fc.nat(400), fc.oneof(fc.nat(255), fc.constant(255))));
  await fc.assert(
    fc.property(photos, flips, fc.nat(400), (photo, changes, length) => {
      const damaged = bytes(photo).slice(0, length);
      for (const [at, byte] of changes) damaged[at] = byte;
      expect(withoutMetadata(damaged).length).toBeLessThan(damaged.length + 32);
    }),
    { seed: 1, numRuns: 2_000 },
  );
});
