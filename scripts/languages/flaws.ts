// What is wrong with one translated text. It must take the same values as the English one, and have
// each plural form of its language.
import { IntlMessageFormat } from "intl-messageformat";

type Elements = ReturnType<IntlMessageFormat["getAst"]>;

/** The form of French, Spanish and Portuguese for whole millions may be left out. */
const SAMPLE_COUNTS = Array.from({ length: 1_000 }, (_, count) => count);

function flattened(elements: Elements): Elements {
  return elements.flatMap((element) => {
    const forms = "options" in element ? Object.values(element.options) : [];
    return [element, ...forms.flatMap(({ value }) => flattened(value))];
  });
}

function argumentsOf(message: string) {
  const all = flattened(
    new IntlMessageFormat(message, "en", undefined, { ignoreTag: true }).getAst(),
  );
  return {
    names: [
      ...new Set(all.flatMap((one) => (one.type !== 0 && "value" in one ? one.value : []))),
    ].sort(),
    plurals: all.flatMap((one) => ("pluralType" in one ? one : [])),
  };
}

export function flawsOf(language: string, english: string, text: string): string[] {
  if (text.trim() === "") return ["it is empty"];
  let own: ReturnType<typeof argumentsOf>;
  try {
    own = argumentsOf(text);
  } catch (cause) {
    return [`it is no ICU message (${(cause as Error).message})`];
  }
  const { names } = argumentsOf(english);
  if (own.names.join() !== names.join())
    return [`it needs the placeholders [${names}], not [${own.names}]`];
  const rules = new Intl.PluralRules(language);
  const known: readonly string[] = rules.resolvedOptions().pluralCategories;
  return own.plurals.flatMap(({ value, options }) => {
    const needed = SAMPLE_COUNTS.filter((count) => !(`=${count}` in options)).map((count) =>
      rules.select(count),
    );
    const missing = [...new Set(needed)].filter((form) => !(form in options));
    const foreign = Object.keys(options).filter(
      (form) => !form.startsWith("=") && !known.includes(form),
    );
    return [
      ...missing.map((form) => `{${value}} lacks the plural form "${form}"`),
      ...foreign.map((form) => `the language has no plural form "${form}"`),
    ];
  });
}
