// Messages as JSON, made from the descriptors. They are large, so this file is not in index.ts:
// whoever needs it imports `@parley/protocol/json`, and only then.
import { base64Encode } from "@bufbuild/protobuf/wire";
import { ENUMS, MESSAGES } from "./generated/descriptors.ts";

export type MessageName = keyof typeof MESSAGES;

/** By the name of a type: its fields' types, or its values' names. */
type Descriptors = Readonly<Record<string, Readonly<Record<string, string>> | undefined>>;
export const FIELD_TYPES: Descriptors = MESSAGES;
export const VALUE_NAMES: Descriptors = ENUMS;

/**
 * Returns a value for `JSON.stringify`. Fields have their names from the .proto file, enums are
 * words, bytes are base64, and the case of a oneof is a field. Unlike in protobuf's own mapping,
 * 64-bit numbers stay numbers, since ours are safe integers, and defaults are not left out.
 *
 * The message may lack fields, or have more. Those, and an object without a `type`, are written by
 * the same rules, except that none of their numbers is known to be an enum.
 */
export function toJson(message: object, type?: MessageName): Record<string, unknown> {
  return fieldsToJson(message, type ?? "");
}

function fieldsToJson(message: object, type: string): Record<string, unknown> {
  const fields = Object.entries(message).map(([key, field]) => {
    const [camelName, value] = field?.$case ? [field.$case, field.value] : [key, field];
    const name = camelName.replace(/[A-Z]/g, (letter: string) => `_${letter.toLowerCase()}`);
    return [name, valueToJson(value, FIELD_TYPES[type]?.[name] ?? "")];
  });
  return Object.fromEntries(fields);
}

function valueToJson(value: unknown, type: string): unknown {
  if (value instanceof Uint8Array) return base64Encode(value);
  if (Array.isArray(value)) return value.map((item) => valueToJson(item, itemTypeOf(type)));
  // A newer server may send a value that has no name here.
  if (typeof value === "number") return VALUE_NAMES[type]?.[value] ?? value;
  return typeof value === "object" && value !== null ? fieldsToJson(value, type) : value;
}

/** The type of a list's items. Any other type stays as it is. */
export function itemTypeOf(type: string): string {
  return type.endsWith("[]") ? type.slice(0, -2) : type;
}
