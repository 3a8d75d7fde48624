// The languages of the page and the emails. Each has a catalogue, `catalogues/TAG.json`.

/** By tag, each one's name in its own words. */
export const LANGUAGES = {
  en: "English",
  de: "Deutsch",
  es: "Español",
  fr: "Français",
  pl: "Polski",
  "pt-BR": "Português (Brasil)",
  ar: "العربية",
  ja: "日本語",
  "zh-Hans": "简体中文",
} as const;

export type Language = keyof typeof LANGUAGES;
export const TAGS = Object.keys(LANGUAGES) as readonly Language[];

/** ICU messages by key. What is missing stays English. */
export type Catalogue = Readonly<Record<string, string>>;

/** `de` for `de-CH`. */
export function baseOf(tag: string): string {
  return tag.toLowerCase().split(/[-_]/)[0] ?? "";
}

/** The first of the wanted ones that there is, if need be in another region's or script's form. */
export function bestLanguage(wanted: readonly string[]): Language {
  const nearest = (tag: string) =>
    TAGS.find((one) => one.toLowerCase() === tag.toLowerCase()) ??
    TAGS.find((one) => baseOf(one) === baseOf(tag));
  return wanted.map(nearest).find(Boolean) ?? "en";
}

export function directionOf(tag: string): "ltr" | "rtl" {
  return ["ar", "fa", "he", "ur"].includes(baseOf(tag)) ? "rtl" : "ltr";
}

/** Letters that run from right to left, and the marks that change the direction. */
const TURNING =
  /[\u0590-\u08ff\u200f\u202a-\u202e\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/** Unicode isolates keep a value and the text around it from reordering each other. */
export function isolatedIn(tag: string, value: string): string {
  const isMixed = TURNING.test(value) || (value !== "" && directionOf(tag) === "rtl");
  return isMixed ? `\u2068${value}\u2069` : value;
}
