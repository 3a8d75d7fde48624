// The forms in which domains and email addresses are compared. Replicated rules use them, so they
// need none of Unicode's tables, and a change to them needs a new state version.
/// <reference path="./punycode.d.ts" />
import punycode from "punycode.js";

/** No domain is longer, and Punycode takes quadratic time. */
const LENGTH_MAX = 255;

/** The common Latin, Greek and Cyrillic capitals, and how far on their small letters lie. */
const CAPITALS = [
  [/[A-ZÀ-ÖØ-Þ\u0391-\u03a1\u03a3-\u03ab\u0410-\u042f]/g, 32],
  [/[\u0400-\u040f]/g, 80],
  [/[ĀĂĄĆĈĊČĎĐĒĔĖĘĚĜĞĠĢĤĦĨĪĬĮĴĶĹĻĽŁŃŅŇŊŌŎŐŒŔŖŘŚŜŞŠŢŤŦŨŪŬŮŰŲŴŶŹŻŽȘȚ]/g, 1],
] as const;

/** In lower case and Punycode, without a final dot: `Bücher.de.` gives `xn--bcher-kva.de`. */
export function domainKey(domain: string): string {
  if (domain.length > LENGTH_MAX || domain.includes("@")) return domain;
  let lower = domain;
  for (const [capitals, distance] of CAPITALS)
    lower = lower.replace(capitals, (one) => String.fromCharCode(one.charCodeAt(0) + distance));
  return punycode.toASCII(lower).replace(/(?<=[^.])\.$/, "");
}

/** Only ASCII is folded. Other letters may fold into somebody else's address. */
export function lowerAscii(text: string): string {
  return text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}

/** Equal for two spellings of one address. */
export function emailKey(email: string): string {
  const end = email.lastIndexOf("@") + 1;
  return end === 0 ? email : lowerAscii(email.slice(0, end)) + domainKey(email.slice(end));
}
