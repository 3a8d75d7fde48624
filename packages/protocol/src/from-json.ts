// JSON as messages: the reverse of json.ts, for outside input. It takes time in proportion to the
// input, and goes no deeper than the descriptors do (P11).
import { base64Decode } from "@bufbuild/protobuf/wire";
import { ParleyError } from "./errors.ts";
import * as v1 from "./generated/messages.ts";
import { FIELD_TYPES, itemTypeOf, type MessageName, VALUE_NAMES } from "./json.ts";
import { messageOf } from "./message-of.ts";
import type { Codec } from "./operation.ts";

const CODECS = v1 as unknown as Readonly<Record<string, Codec<object>>>;
const WHOLE_MAX: Readonly<Record<string, number>> = {
  uint32: 2 ** 32 - 1,
  uint64: Number.MAX_SAFE_INTEGER,
};
const ECHOED_MAX = 64;

/**
 * Fields may also have their names in camel case, and `null` is an absent one. A number may come as
 * its digits, and an enum as its number. Throws INVALID_ARGUMENT, which names the field.
 */
export function fromJson(json: unknown, type: MessageName): object {
  return messageFrom(json, type, "");
}

export function codecOf(type: string): Codec<object> {
  return CODECS[type] as Codec<object>;
}

function messageFrom(json: unknown, type: string, path: string): object {
  if (typeof json !== "object" || json === null || Array.isArray(json)) {
    throw wrong(path || "The body", "must be an object");
  }
  const types = FIELD_TYPES[type] ?? {};
  const fields = Object.entries(json).map(([key, value]) => {
    const name = key.slice(0, ECHOED_MAX).replace(/[A-Z]/g, (one) => `_${one.toLowerCase()}`);
    const at = path === "" ? name : `${path}.${name}`;
    // A misspelt field would otherwise be ignored in silence.
    if (!Object.hasOwn(types, name)) {
      throw wrong(at.toWellFormed(), `is not a field. There are: ${Object.keys(types).join(", ")}`);
    }
    const camelName = name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
    return [camelName, value === null ? undefined : valueFrom(value, types[name] ?? "", at)];
  });
  return messageOf(codecOf(type), Object.fromEntries(fields));
}

function valueFrom(json: unknown, type: string, path: string): unknown {
  if (type !== itemTypeOf(type)) {
    if (!Array.isArray(json)) throw wrong(path, "must be a list");
    return json.map((item, at) => valueFrom(item, itemTypeOf(type), `${path}[${at}]`));
  }
  if (type === "bool") {
    if (typeof json === "boolean") return json;
    throw wrong(path, "must be true or false");
  }
  if (type === "string") {
    if (typeof json === "string" && json.isWellFormed()) return json;
    throw wrong(path, "must be a string of valid Unicode");
  }
  if (type === "bytes") return bytesFrom(json, path);
  const max = WHOLE_MAX[type];
  if (max !== undefined) return wholeFrom(json, max, path);
  const names = VALUE_NAMES[type];
  return names === undefined ? messageFrom(json, type, path) : enumFrom(json, names, path);
}

function wholeFrom(json: unknown, max: number, path: string): number {
  const value = typeof json === "string" && /^\d{1,16}$/.test(json) ? Number(json) : json;
  if (typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= max) {
    return value;
  }
  throw wrong(path, `must be a whole number from 0 to ${max}`);
}

function enumFrom(json: unknown, names: Readonly<Record<string, string>>, path: string): number {
  const found = Object.entries(names).find(([at, name]) => name === json || Number(at) === json);
  if (found !== undefined) return Number(found[0]);
  throw wrong(path, `must be one of ${Object.values(names).join(", ")}`);
}

function bytesFrom(json: unknown, path: string): Uint8Array {
  try {
    if (typeof json === "string") return base64Decode(json);
  } catch {
    // The error below says it.
  }
  throw wrong(path, "must be a string in base64");
}

function wrong(path: string, rule: string): ParleyError {
  return new ParleyError("INVALID_ARGUMENT", `${path} ${rule}.`);
}
