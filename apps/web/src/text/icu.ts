// Formats ICU messages, the notation that translation tools know.
import { IntlMessageFormat } from "intl-messageformat";
import { formatNumber, isPseudo, locale, perLocale } from "./locale.ts";
import { accented, CLOSE, OPEN } from "./pseudo.ts";

type Elements = ReturnType<IntlMessageFormat["getAst"]>;

interface Compiled {
  readonly format: IntlMessageFormat;
  /** The names of its arguments. */
  readonly slots: ReadonlySet<string>;
  /** Those that choose a plural form. */
  readonly counts: ReadonlySet<string>;
}

const LITERAL = 0;
const compiled = perLocale(() => new Map<string, Compiled>());

function flattened(elements: Elements): Elements {
  return elements.flatMap((element) => {
    const forms = "options" in element ? Object.values(element.options) : [];
    return [element, ...forms.flatMap(({ value }) => flattened(value))];
  });
}

function compile(message: string): Compiled {
  const format = new IntlMessageFormat(message, locale.tag, undefined, { ignoreTag: true });
  const [slots, counts] = [new Set<string>(), new Set<string>()];
  for (const element of flattened(format.getAst())) {
    if (!("value" in element)) continue;
    if (element.type !== LITERAL) slots.add(element.value);
    else if (isPseudo) element.value = accented(element.value);
    if ("pluralType" in element) counts.add(element.value);
  }
  return { format, slots, counts };
}

function compiledOf(message: string): Compiled {
  const found = compiled().get(message) ?? compile(message);
  compiled().set(message, found);
  return found;
}

export const slotsOf = (message: string): ReadonlySet<string> => compiledOf(message).slots;

/** Texts and, where they stand, the values that are no texts. Numbers follow the locale. */
export function piecesOf<Value>(
  message: string,
  values: Readonly<Record<string, Value>>,
): (Value | string)[] {
  const { format, counts } = compiledOf(message);
  const shown = Object.entries(values).map(([slot, value]) => [
    slot,
    typeof value === "number" && !counts.has(slot) ? formatNumber(value) : value,
  ]);
  const pieces = format.formatToParts<Value>(Object.fromEntries(shown)).map(({ value }) => value);
  return isPseudo ? [OPEN, ...pieces, CLOSE] : pieces;
}
