import { LIMITS, withoutUnseen } from "@parley/protocol";

/** A name fit to show others: no path, no needless invisible characters, at most 255 bytes. */
export function fileNameOf(name: string): string {
  const last = name.split(/[/\\]/).at(-1) ?? "";
  const shown = last.replace(/[\p{Cc}\p{Cs}\p{Zl}\p{Zp}]/gu, "").trim();
  const encoder = new TextEncoder();
  const characters = [...shown];
  // Shorten from the middle, to keep the extension.
  while (encoder.encode(characters.join("")).length > LIMITS.fileNameBytesMax) {
    characters.splice(Math.floor(characters.length / 2), 1);
  }
  // Done last, because shortening can leave stray joiners.
  return withoutUnseen(characters.join("")).trim() || "file";
}
