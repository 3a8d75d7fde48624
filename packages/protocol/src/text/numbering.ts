// The numbers of a list's items, as digits, letters or roman numerals.

/** As HTML's `<ol type>`. A list without one has digits. */
export type Numbering = "a" | "A" | "i" | "I";

export const NUMBER_MAX = 999_999_999;
const ALPHABET = "abcdefghijklmnopqrstuvwxyz";
/** That is `zz`. */
const LETTERS_MAX = 702;
const ROMAN_MAX = 3_999;
const ROMAN = Object.entries({
  m: 1_000,
  cm: 900,
  d: 500,
  cd: 400,
  c: 100,
  xc: 90,
  l: 50,
  xl: 40,
  x: 10,
  ix: 9,
  v: 5,
  iv: 4,
  i: 1,
});

export function isLettered(numbering: Numbering | undefined): boolean {
  return numbering === "a" || numbering === "A";
}

export function canExpress(numbering: Numbering, value: number): boolean {
  return value >= 1 && value <= (isLettered(numbering) ? LETTERS_MAX : ROMAN_MAX);
}

/** Such as `4`, `d` or `IV`. A value that the numbering can't express gets digits. */
export function formatNumber(value: number, numbering?: Numbering): string {
  if (numbering === undefined || !canExpress(numbering, value)) return String(value);
  const text = isLettered(numbering) ? toLetters(value) : toRoman(value);
  return numbering === "A" || numbering === "I" ? text.toUpperCase() : text;
}

/** Undefined unless `formatNumber` writes exactly this text. */
export function parseNumber(text: string, numbering?: Numbering): number | undefined {
  const read = numbering === undefined ? Number : isLettered(numbering) ? fromLetters : fromRoman;
  const value = read(text.toLowerCase());
  return formatNumber(value, numbering) === text ? value : undefined;
}

function toLetters(value: number): string {
  if (value === 0) return "";
  return toLetters(Math.floor((value - 1) / 26)) + ALPHABET.charAt((value - 1) % 26);
}

function fromLetters(text: string): number {
  return [...text].reduce((value, letter) => value * 26 + ALPHABET.indexOf(letter) + 1, 0);
}

function toRoman(value: number): string {
  let text = "";
  let left = value;
  for (const [numeral, worth] of ROMAN) for (; left >= worth; left -= worth) text += numeral;
  return text;
}

function fromRoman(text: string): number {
  let value = 0;
  let at = 0;
  for (const [numeral, worth] of ROMAN)
    for (; text.startsWith(numeral, at); at += numeral.length) value += worth;
  return value;
}
