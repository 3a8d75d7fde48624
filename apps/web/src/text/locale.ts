// The page's language, and the formats that go with it. Two pseudo-locales reveal what is not ready
// for translation.
import { baseOf, type Catalogue, directionOf, type Language } from "@parley/languages";
import { pseudo } from "./pseudo.ts";

/** The tags follow Android and Chromium. `ar-XB` is `en-XA` from right to left. */
const PSEUDO_LOCALES = ["en-XA", "ar-XB"];
const KEY = "parley:locale";

/** `?locale=en-XA` selects one for the tab's lifetime, and `?locale=en` ends that. */
function pseudoLocaleOfPage(): string | undefined {
  if (globalThis.document === undefined) return undefined;
  const known = (tag: string | null) => PSEUDO_LOCALES.find((one) => one === tag);
  const asked = new URLSearchParams(location.search).get("locale");
  try {
    if (asked !== null) sessionStorage.setItem(KEY, asked);
    return known(sessionStorage.getItem(KEY));
  } catch {
    // Storage is blocked.
    return known(asked);
  }
}

const pseudoLocale = pseudoLocaleOfPage();
export const isPseudo = pseudoLocale !== undefined;

/** The language with the device's regional formats, such as English with Germany's clock. */
function tagOfFormats(language: Language): string {
  const own = globalThis.navigator?.language ?? language;
  try {
    const device = new Intl.Locale(own);
    if (device.language === baseOf(language)) return device.baseName;
    const { region } = device.maximize();
    return language === "en" && region !== undefined ? `en-${region}` : language;
  } catch {
    return language;
  }
}

function localeOf(language: Language, texts: Catalogue) {
  const name = pseudoLocale ?? language;
  return { language, texts, name, tag: tagOfFormats(language), direction: directionOf(name) };
}

/** It is replaced as a whole, so read it when it is needed, and keep nothing of it. */
export let locale = localeOf("en", {});

/** See `chat/language.ts`, which also tells the page. */
export function setLocale(language: Language, texts: Catalogue): void {
  locale = localeOf(language, texts);
}

/** Made at first use in each locale: in a new tab, Chromium takes tens of milliseconds for one. */
export function perLocale<Made>(make: (tag: string) => Made): () => Made {
  let kept: { readonly of: typeof locale; readonly made: Made } | undefined;
  return () => {
    if (kept?.of !== locale) kept = { of: locale, made: make(locale.tag) };
    return kept.made;
  };
}

const numbers = perLocale((tag) => new Intl.NumberFormat(tag));
/** The English texts have no comma before "and". */
const lists = perLocale((tag) => new Intl.ListFormat(baseOf(tag) === "en" ? "en-GB" : tag));

export const formatNumber = (value: number): string => numbers().format(value);

export function formatList(items: readonly string[]): string {
  return items.length < 2 ? items.join() : lists().format(items);
}

const COMMAS: Readonly<Record<string, string>> = { ar: "، ", ja: "、", zh: "、" };

/** A list without an "and". */
export function withCommas(items: readonly string[]): string {
  return items.join(COMMAS[baseOf(locale.language)] ?? ", ");
}

/** Formats Unix milliseconds in this device's time zone. */
export function dateFormat(options: Intl.DateTimeFormatOptions): (ms: number) => string {
  const format = perLocale((tag) => new Intl.DateTimeFormat(tag, options));
  return (ms) => (isPseudo ? pseudo([format().format(ms)]) : format().format(ms));
}
