// Senders are loose with types: numbers for texts, "1" for true, null for nothing. Each function
// takes whatever came, and gives the nearest value of its type.

export type Fields = Readonly<Record<string, unknown>>;

/** C0 and C1, but for tab and line feed. A terminal's escape sequence goes as a whole. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: it is there to find them
const CONTROL = /\x1b\[[\d;?]{0,32}[A-Za-z]|[\0-\x08\x0b-\x1f\x7f-\x9f]/g;

/** The page's oldest browsers lack `toWellFormed`. */
const LONE_SURROGATE = /\p{Cs}/gu;

export function textOf(value: unknown): string {
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  if (typeof value !== "string") return "";
  return value.replace(LONE_SURROGATE, "\ufffd").replace(/\r\n?/g, "\n").replace(CONTROL, "");
}

/** They lack `URL.parse` too, which is faster than an exception. */
export function parsedUrl(text: string): URL | null {
  if (typeof URL.parse === "function") return URL.parse(text);
  try {
    return new URL(text);
  } catch {
    return null;
  }
}

export function isTrue(value: unknown): boolean {
  return value === true || value === 1 || value === "true" || value === "True" || value === "1";
}

export function isAbsent(value: unknown): boolean {
  return value === undefined || value === null || value === "";
}

export function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function fieldsOf(value: unknown): Fields {
  return isFields(value) ? value : {};
}

/** The objects of a list. One that stands alone counts as a list. */
export function listOf(value: unknown): Fields[] {
  return (Array.isArray(value) ? value : [value]).filter(isFields);
}

/** An attachment's fields. Some senders give one object, whose keys are the titles. */
export function attachmentFieldsOf(given: unknown): Fields[] {
  if (!isFields(given) || "title" in given || "value" in given) return listOf(given);
  return Object.entries(given).map(([title, value]) => ({ title, value }));
}

/** The value of an attachment's field. A list or an object is shown as JSON. */
export function shownValueOf({ value }: Fields): unknown {
  if (typeof value !== "object" || value === null) return value;
  try {
    return JSON.stringify(value);
  } catch {
    // It nests deeper than the stack allows.
    return "…";
  }
}
