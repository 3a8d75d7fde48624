// What the servers and the importer say to people. Each text has an id and values beside its
// English, so that a client can show it in another language.
import type { TextReference, TextValue } from "./generated/parley/v1/errors.ts";

/** A sentence, or a part of one. It is plain data, which can be stored or passed to a thread. */
export interface ServerText {
  /** Empty = it has none, as with all texts of servers before 0.5.0. */
  readonly id: string;
  /** By the names of its placeholders. A string may be a user's input, so show it as text. */
  readonly values: Readonly<Record<string, string | number | ServerText>>;
  /** With the values filled in. */
  readonly english: string;
}

type Placeholders<Template> = Template extends `${string}{${infer Name}}${infer Rest}`
  ? Name | Placeholders<Rest>
  : never;

type ValueType<Name> = Name extends "count" | "min" | "max"
  ? number
  : Name extends "why"
    ? ServerText
    : string;

type Declared<Template> = [Placeholders<Template>] extends [never]
  ? ServerText
  : (values: { readonly [Name in Placeholders<Template>]: ValueType<Name> }) => ServerText;

type DeclaredTexts<English> = { readonly [Id in keyof English]: Declared<English[Id]> };

/**
 * Declares the texts of a folder by their ids, in its `texts.ts`. A text with placeholders becomes
 * a function of their values, and any other a constant. `{count}`, `{min}` and `{max}` take a
 * number, `{why}` takes another text, and all others take a string. See docs/translating.md.
 */
export function declareTexts<const English extends Record<string, string>>(
  english: English,
): { readonly english: English; readonly texts: DeclaredTexts<English> } {
  const entries = Object.entries(english).map(([id, template]) => {
    const withValues = (values: ServerText["values"]): ServerText => ({
      id,
      values,
      english: template.replace(/\{(\w+)\}/g, (_, name: string) => toEnglish(values[name] ?? "")),
    });
    return [id, template.includes("{") ? withValues : withValues({})];
  });
  return { english, texts: Object.fromEntries(entries) };
}

/**
 * Marks a sentence that has no translation, as in en`The id is out of range.` It is for what
 * only programs or operators get, and for an error that the page words by its reason and subject.
 */
export function en(parts: TemplateStringsArray, ...values: (string | number)[]): ServerText {
  // Checks build their texts also when they pass. `String.raw` would make a send a tenth dearer.
  let english = parts[0] ?? "";
  for (const [at, value] of values.entries()) english += `${value}${parts[at + 1]}`;
  return { id: "", values: {}, english };
}

/** Undefined for a text without an id. A value that is itself a text is sent in English. */
export function textToWire({ id, values }: ServerText): TextReference | undefined {
  if (id === "") return undefined;
  const list = Object.entries(values).map(
    ([name, value]): TextValue =>
      typeof value === "number" ? { name, number: value } : { name, text: toEnglish(value) },
  );
  return { id, values: list };
}

/** Joins a response's English sentence and the reference beside it, which may be absent. */
export function textFromWire(english: string, reference: TextReference | undefined): ServerText {
  if (reference === undefined) return en`${english}`;
  const values = reference.values.map(({ name, text, number }) => [name, number ?? text ?? ""]);
  return { id: reference.id, values: Object.fromEntries(values), english };
}

function toEnglish(value: string | number | ServerText): string {
  return typeof value === "object" ? value.english : String(value);
}
