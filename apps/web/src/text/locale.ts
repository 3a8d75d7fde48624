// Which language the page speaks: English, or one of two made from it by code, which show what is not ready to be translated.
import { pseudo } from "./pseudo.ts";

/**
 * `en-XA` is English with accents, longer, and in brackets; `ar-XB` is the same from right to left. The tags are those that Android and
 * Chromium give to their pseudo-locales; no language has the regions XA and XB.
 */
const LOCALES = ["en", "en-XA", "ar-XB"] as const;
type Locale = (typeof LOCALES)[number];

const KEY = "parley:locale";

function known(tag: string | null): Locale | undefined {
  return LOCALES.find((one) => one === tag);
}

/** As the address asks (`?locale=en-XA`, which then holds for this tab), or as was chosen in this browser. */
function localeOfPage(): Locale {
  if (globalThis.document === undefined) return "en";
  const asked = known(new URLSearchParams(location.search).get("locale"));
  try {
    if (asked !== undefined) sessionStorage.setItem(KEY, asked);
    return asked ?? known(sessionStorage.getItem(KEY)) ?? "en";
  } catch {
    // Forbidden storage: as the address asks.
    return asked ?? "en";
  }
}

export const locale = localeOfPage();
export const isPseudo = locale !== "en";
export const direction = locale === "ar-XB" ? "rtl" : "ltr";

/** English as in the region of this device: a German one counts 24 hours and begins with the day. */
function tagOfFormats(): string {
  const own = globalThis.navigator?.language;
  if (own === undefined || own.startsWith("en")) return own ?? "en";
  try {
    const { region } = new Intl.Locale(own).maximize();
    return region === undefined ? "en" : `en-${region}`;
  } catch {
    return "en";
  }
}

const tag = tagOfFormats();
const plurals = new Intl.PluralRules("en");
const lists = new Intl.ListFormat("en-GB");

export const formatNumber = new Intl.NumberFormat(tag).format;
export const formatList = (items: readonly string[]): string => lists.format(items);

export function pluralOf(count: number): Intl.LDMLPluralRule {
  return plurals.select(count);
}

/** Writes moments, milliseconds since 1970, in the zone of this device. */
export function dateFormat(options: Intl.DateTimeFormatOptions): (ms: number) => string {
  const format = new Intl.DateTimeFormat(tag, options);
  return (ms) => (isPseudo ? pseudo([format.format(ms)]) : format.format(ms));
}
