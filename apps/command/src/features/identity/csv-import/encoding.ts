// Turns a file's bytes into text. Excel saves plain CSV in the code page of its country, and the
// file doesn't say which. We guess only the western one, and check that the result reads so.
import { isUtf8 } from "node:buffer";
import { UsageError } from "@parley/platform/usage-error";
import { detectUtf16 } from "@parley/protocol/text-files";

export interface Decoded {
  /** Its lines end in line feeds. */
  readonly text: string;
  /** The numbers of the lines that were read as Windows-1252 for want of better knowledge. */
  readonly guessedLines: ReadonlySet<number>;
}

export const WESTERN = "windows-1252";
const LINES_MAX = 50_000;

/** Short texts in other encodings can be valid UTF-8 by chance, but hardly spell words in it. */
const WORD_IN_UTF8 =
  /[a-z][À-ɏḀ-ỿ]|[À-ɏ][a-z]|[а-я]{3}|[α-ω]{3}|[\u05d0-\u05ea]{3}|[\u0621-\u064a]{3}|[\u0800-\uffff]{2}/;

/** Lines in UTF-8 are read as such, since a file may have been put together from several. */
export function decode(bytes: Buffer, encoding?: string): Decoded {
  const decoder = decoderFor(encoding ?? WESTERN);
  const guessedLines = new Set<number>();
  const wide = utf16Of(bytes, decoder.encoding);
  if (wide) return { text: linesOf(new TextDecoder(wide).decode(bytes)).join("\n"), guessedLines };
  const isUnicode = (part: Buffer) =>
    isUtf8(part) && (encoding === undefined || WORD_IN_UTF8.test(part.toString()));
  const body = bytes.subarray(bytes.toString("hex", 0, 3) === "efbbbf" ? 3 : 0);
  if (isUnicode(body)) return { text: linesOf(body.toString()).join("\n"), guessedLines };
  const lines = linesOf(body.toString("latin1")).map((raw, at) => {
    const line = Buffer.from(raw, "latin1");
    if (isUnicode(line)) return line.toString();
    if (encoding === undefined) guessedLines.add(at + 1);
    // Bytes that a code page lacks come out as control characters, which nobody would see.
    return decoder.decode(line).replace(/[\x80-\x9f]/g, "\ufffd");
  });
  return { text: lines.join("\n"), guessedLines };
}

function decoderFor(encoding: string) {
  try {
    return new TextDecoder(encoding);
  } catch {
    throw new UsageError(`There is no encoding "${encoding}". Use a name such as windows-1250.`);
  }
}

function utf16Of(bytes: Buffer, named: string): string | undefined {
  return detectUtf16(bytes) ?? (named.startsWith("utf-16") ? named : undefined);
}

function linesOf(text: string): string[] {
  const lines = text.split(/\r\n?|\n/, LINES_MAX + 1);
  if (lines.length <= LINES_MAX) return lines;
  throw new UsageError(`The file has more than ${LINES_MAX} lines. Split it.`);
}

// ---- Signs of a wrong guess. Each example shows a name as Windows-1252 misreads it.

/** Spellings that western languages lack, in lower case. */
const FOREIGN_SPELLINGS = [
  // Other scripts: Èâàí for Иван, Àí for Ан.
  /\ufffd|\P{ASCII}{4}|(?<![\p{L}’'])[à-ÿ]{2,3}(?!\p{L})/u,
  // Czech, Slovak, Croatian and Slovene č and ć: Kuèera, Janèa, Èerny, Koviè, Petroviæ.
  /([aeoáí]|[^gq]u)è(?!re)\p{L}|è([aiouk]|ek)|(?<!\p{L})è(?!ric|lia)[elr]|([aá]è|i[èæ])(?!\p{L})|viæ/u,
  // Their other letters: Nìmec, Bartùnek, Soòa, Ïurica, Jiøí, Maøa, Dvoøák.
  /[bdmnptv][ìù]\p{L}|ò[aeou]|(?<!\p{L})ï|øí|[aeoí]ø|[iu]ø[aeiou]|øá|[èìòùø]\p{L}*(ová|ý)/u,
  // Polish and Hungarian: Kamiñski, Imiê, Dêbski, Œliwa, Gergõ, Szûcs.
  /ñ[bcdfgkmnpst]|iê(?!\p{L})|ê[bdgk]|œ(?!u)|û(cs|z|s(?!\p{L}))/u,
  // Estonian has õ too (Tõnu, Jõeäär), but not at the end, nor in a word with these letters.
  /õ(?!e)(s?(?!\p{L})|f|\p{L}*[áéíóúcyz])|[áéíóúcyz]\p{L}*õ(?!e)/u,
  // Romanian and Baltic: Mãdãlina, Bçrziòð, Ingrîda, Petrienë.
  /ã[b-df-nprtvz]|ç[b-df-hj-np-tv-z]|î[dgjrsvz]|â[djrv]|(ien|[aiyû]t)ë(?!\p{L})/u,
  // From a Mac: Mšller.
  /[b-df-hj-np-tv-z]š[b-df-hj-np-tv-z]/u,
];

/** What no western name holds, though a note may. */
const FOREIGN_SIGNS = [
  // £ukasz, W¹sik, Jos‚.
  /[^\p{ASCII}À-ÖØ-öø-ÿŠšŽžŒœŸªº‘’“”„«»´–—·®™]/u,
  // Mureºan, RenŽ, JŸrgen, M„rz, Mu–oz, Garc’a.
  /[ªº]\p{Ll}|\p{Ll}º|\p{Ll}[ŠŽŒŸÀ-ÈÊ-Ô]|\p{L}[ŠŽŒŸ]\p{Ll}/u,
  /\p{L}[“”„«»®™]\p{L}|\p{L}[–—]\p{Ll}|\p{Ll}[b-df-hj-np-tv-z]’(?![hs])\p{Ll}/u,
];

/** False if the text shows that it was saved in another code page than Windows-1252. */
export function isWesternText(text: string): boolean {
  const lower = text.toLowerCase();
  // Turkish has ğ, ş and ı where Icelandic has these.
  const isTurkish = /[ðþý]/.test(lower) && !/[áíóúæ]|sson|ður|eið|björ|ný(?!\p{L})/u.test(lower);
  return !isTurkish && !FOREIGN_SPELLINGS.some((sign) => sign.test(lower));
}

export function isWesternName(name: string): boolean {
  return isWesternText(name) && !FOREIGN_SIGNS.some((sign) => sign.test(name));
}

/** Whether another program has already lost or misread letters: ?ukasz, JÃ¼rgen, Èâàí. */
export function isGarbled(name: string): boolean {
  return /\ufffd|[\p{L}?]\?|\?\p{L}|[ÃÄÅÐÑ][¡-º¼-¿€‚ƒ†‡ˆ‰˜™œŸ]|â€|[À-ÿ]{5}/u.test(name);
}
