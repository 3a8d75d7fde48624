// What search knows of each language that has a stemmer. Words are folded, as the index has them.
import { LIMITS } from "@parley/protocol";
import { type Algorithm, stem } from "./snowball.ts";
import { wordsOf } from "./words.ts";

export interface Language {
  readonly algorithm: Algorithm;
  /** A typed word that matches is in this language, whichever languages were asked for. */
  readonly telltale?: RegExp;
  /** The stemmer knows endings by their diacritics. Each rule gives one more spelling to stem. */
  readonly endings?: readonly (readonly [folded: RegExp, written: string])[];
  /** The end of a stem that some forms spell otherwise, as `happi` of `happy`. */
  readonly unstable?: RegExp;
}

export const GERMAN: Language = {
  algorithm: "German",
  telltale: /[äöüß]|.{4}(ung|heit|keit|schaft)(en)?$/,
};

export const ARABIC: Language = {
  algorithm: "Arabic",
  endings: [[/ه$/, "ة"]],
};

const IN_LATIN_SCRIPT: Readonly<Record<string, Language>> = {
  en: { algorithm: "English", unstable: /(ie|bl|[ei])$/ },
  de: GERMAN,
  es: {
    algorithm: "Spanish",
    telltale: /ñ|ión$/,
    endings: [
      [/ion$/, "ión"],
      [/ia(s|n|mos)?$/, "ía$1"],
      [/io$/, "ió"],
      [/([aei])ra([ns]?)$/, "$1rá$2"],
      [/([aei])re$/, "$1ré"],
    ],
  },
  fr: {
    algorithm: "French",
    telltale: /[èœ]|ées?$/,
    endings: [
      [/e(e?s?)$/, "é$1"],
      [/ere(s|nt)?$/, "ère$1"],
      // The stemmer leaves these endings of verbs, which short nouns have too.
      [/(?<=.{5})(ons|ent)$/, "ez"],
    ],
    unstable: /[ilx]$/,
  },
  pl: {
    algorithm: "Polish",
    telltale: /[ąęłńśźż]/,
    endings: [
      [/ow$/, "ów"],
      [/a$/, "ą"],
      [/e$/, "ę"],
      [/c$/, "ć"],
      [/l([aoy]|[ae]m)?$/, "ł$1"],
      [/l([aey])s(my|cie)?$/, "ł$1ś$2"],
      [/lis(my|cie)$/, "liś$1"],
      [/ac([aey]|ych|ymi?|ej|ego)?$/, "ąc$1"],
    ],
  },
  pt: {
    algorithm: "Portuguese",
    telltale: /[ãõ]/,
    endings: [
      [/c(ao|oes)$/, "ção"],
      [/(ao|oes)$/, "ão"],
      [/encia(s?)$/, "ência$1"],
      [/([aei])ra$/, "$1rá"],
      // The stemmer lacks these plurals.
      [/([aeo])is$/, "$1l"],
      [/ns$/, "m"],
    ],
    unstable: /(ao?|[lm])$/,
  },
};

/** Those of the tags, such as `de-CH,en`, and those that the typed word's spelling reveals. */
export function latinLanguagesOf(tags: string, typed: string): Language[] {
  const asked = tags
    .split(",", LIMITS.searchLanguagesMax)
    .map((tag) => /^ ?([a-z]{2})(?![a-z])/i.exec(tag)?.[1]?.toLowerCase());
  return Object.entries(IN_LATIN_SCRIPT)
    .filter(([tag, { telltale }]) => asked.includes(tag) || telltale?.test(typed))
    .map(([, language]) => language);
}

/** Two words are forms of each other if they share one of these. */
export function stemsOf(language: Language, word: string): string[] {
  const { algorithm, endings = [] } = language;
  const spellings = [...new Set([word, ...endings.map((rule) => word.replace(...rule))])];
  // Behind an article, the stemmer doesn't take a noun's first letter for a preposition.
  if (language === ARABIC) spellings.push(`ال${spellings.at(-1)}`);
  return [...new Set(spellings.map((one) => wordsOf(stem(algorithm, one))))];
}
