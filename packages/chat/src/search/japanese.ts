// Japanese has no Snowball stemmer. Its verbs and adjectives inflect regularly in the kana after
// their kanji, so a table of endings finds their forms without a dictionary.

export interface Inflected {
  readonly stem: string;
  /** In each form, one of these kana follows the stem. */
  readonly next: string;
}

const POLITE = "ます|ました|ません|ましょう|たい";
const NEGATIVE = "ない|なかった";
const PAST = "[ただ]|[てで](?:いる|いた|います|ください)?";

/** Of godan verbs: the kana of the rows a, i, u, e and o, and the one before the past ending. */
const GODAN = [
  "わいうえおっ",
  "かきくけこい",
  "がぎぐげごい",
  "さしすせそし",
  "たちつてとっ",
  "なにぬねのん",
  "ばびぶべぼん",
  "まみむめもん",
  "らりるれろっ",
];

const KANJI = String.raw`.*\p{sc=Han}`;
const NOUN = String.raw`.+[\p{sc=Han}\p{sc=Kana}ー]`;
const ICHIDAN = `る|${POLITE}|${NEGATIVE}|${PAST}`;

type Rule = readonly [stem: string, ending: string, next: string];

function godanRule(stem: string, kana: string): Rule {
  const [a, i, u, , , past] = kana;
  return [stem, `${u}|${a}(?:${NEGATIVE})|${i}(?:${POLITE})|${past}(?:${PAST})`, kana];
}

const RULES: readonly Rule[] = [
  [NOUN, `する|(?:し|され)(?:${ICHIDAN})`, "さしすせ"],
  [`${KANJI}.?[えきけげじせてでねびべめれ]`, ICHIDAN, "るまなたてられよさず"],
  [".*[見出来寝着似得]", ICHIDAN, "るまなたてられよず"],
  [`${KANJI}[しきさ]?`, `い|かった|くて?|く(?:${NEGATIVE})`, "いかくけさ"],
  godanRule(".*行", "かきくけこっ"),
  ...GODAN.map((kana) => godanRule(`${KANJI}[かがこなまらわ]?`, kana)),
];

let patterns: readonly (readonly [pattern: RegExp, next: string])[] | undefined;

/** Undefined for what is no verb or adjective. An ending may fit several conjugations. */
export function inflectionOf(word: string): Inflected | undefined {
  patterns ??= RULES.map(([stem, end, next]) => [new RegExp(`^(${stem})(?:${end})$`, "u"), next]);
  const fitting = patterns.flatMap(([pattern, next]) => {
    const stem = pattern.exec(word)?.[1];
    return stem === undefined ? [] : { stem, next };
  });
  const stem = fitting.map((one) => one.stem).sort((x, y) => x.length - y.length)[0];
  if (stem === undefined) return undefined;
  const next = fitting.flatMap((one) => (one.stem === stem ? [...one.next] : []));
  return { stem, next: [...new Set(next)].join("") };
}
