// A request's arguments, in every way that Slack's clients send them. Few of them name the right
// content type, so the body's first character decides.

import { attempt } from "@parley/platform/errors";
import { type Fields, isFields, listOf } from "@parley/slack/values";
import type { Exchange } from "../../../transports/http/exchange.ts";
import { SlackError } from "./errors.ts";

/** Slack's deepest blocks have ten levels. Code that walks a value would overflow the stack. */
const DEPTH_MAX = 32;
const PARAMETERS_MAX = 200;
/** These fields are JSON inside a string: always in a form, and in some JSON bodies too. */
const NESTED = ["blocks", "attachments", "files", "metadata", "view", "chunks"];
/** Spares most bodies the slower way of parsing. */
const MAY_HAVE_FIELDS = /"fields"/i;

/** `code` is Slack's error for an unreadable body. `read` is the body, if already read. */
export async function argumentsOf(
  exchange: Exchange,
  code: string,
  read?: Buffer,
): Promise<Fields> {
  const { url = "", headers } = exchange.request;
  const query = url.includes("?") ? formOf(url.slice(url.indexOf("?") + 1)) : {};
  const body = await fieldsIn(read ?? (await exchange.body()), headers["content-type"] ?? "", code);
  return withNested({ ...query, ...body }, code);
}

/** Mattermost decodes every form, so its tools escape `%` and `&` even in a bare `payload={`. */
export async function mattermostArgumentsOf(exchange: Exchange, code: string): Promise<Fields> {
  const body = await exchange.body();
  const text = decode(body);
  const decoded = text.startsWith("payload={") && attempt(() => decodeURIComponent(text));
  return lowerCaseKeys(await argumentsOf(exchange, code, decoded ? Buffer.from(decoded) : body));
}

/** What an app has answered to a command: JSON, or the text itself. */
export function answerOf(body: Buffer, takesText = true): Fields {
  const text = decode(body).trim();
  const asText = takesText ? { text } : {};
  if (!text.startsWith("{")) return asText;
  return attempt(() => withNested(objectIn(text), "")) ?? asText;
}

/** Mattermost ignores the case of keys, except in `props` and `context`, which are the tool's. */
export function lowerCaseKeys(fields: Fields): Fields {
  const lower = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(lower);
    return isFields(value) ? lowerCaseKeys(value) : value;
  };
  return Object.fromEntries(
    Object.entries(fields).map(([given, value]) => {
      const key = given.toLowerCase();
      return [key, key === "props" || key === "context" ? value : lower(value)];
    }),
  );
}

/** Parses JSON. Throws a SlackError with `code` unless it is an object of bounded depth. */
export function objectIn(text: string, code = ""): Fields {
  const value = parse(text, code);
  if (isFields(value)) return value;
  throw new SlackError(code, "The JSON must be an object.");
}

async function fieldsIn(body: Buffer, type: string, code: string): Promise<Fields> {
  const text = decode(body).trimStart();
  if (text.startsWith("{") || text.startsWith("[")) return objectIn(text, code);
  const isMultipart = type.startsWith("multipart/form-data");
  const form = isMultipart ? Object.fromEntries(await partsIn(body, type, code)) : formOf(text);
  if (typeof form.payload !== "string") return form;
  // `curl -d payload=…` encodes nothing, so a `&`, `+` or `%` in it means itself.
  return objectIn(text.startsWith("payload={") ? text.slice(8) : form.payload, code);
}

export function partsIn(body: Buffer, type: string, code: string): Promise<FormData> {
  const parsed = new Response(body, { headers: { "content-type": type } }).formData();
  return parsed.catch(() => {
    throw new SlackError(code, "The multipart body is malformed.");
  });
}

function formOf(text: string): Fields {
  return Object.fromEntries(new URLSearchParams(text.split("&", PARAMETERS_MAX).join("&")));
}

/** Windows PowerShell sends Windows-1252 unless it is told otherwise. */
function decode(body: Buffer): string {
  const asUtf8 = attempt(() => new TextDecoder("utf-8", { fatal: true }).decode(body));
  return asUtf8 ?? new TextDecoder("windows-1252").decode(body);
}

export function withNested(fields: Fields, code: string): Fields {
  const nested = NESTED.flatMap((name) => {
    const value = fields[name];
    return typeof value === "string" && value.trim() !== "" ? [[name, parse(value, code)]] : [];
  });
  return { ...fields, ...Object.fromEntries(nested) };
}

/**
 * Parses JSON leniently. Raw line breaks and tabs in strings are escaped, as Slack does for shell
 * scripts. Stray characters after the outermost object are dropped, as Mattermost does.
 */
function parse(text: string, code: string): unknown {
  let depth = 0;
  let isInString = false;
  // `repaired` is the text before `from`, with its control characters escaped.
  let repaired = "";
  let from = 0;
  let end = text.length;
  for (let at = 0; at < end; at += 1) {
    const character = text.charAt(at);
    if (character === '"') isInString = !isInString;
    else if (!isInString)
      depth += Number("{[".includes(character)) - Number("}]".includes(character));
    else if (character === "\\") at += 1;
    else if (character < " ") {
      repaired += text.slice(from, at) + JSON.stringify(character).slice(1, -1);
      from = at + 1;
    }
    if (depth > DEPTH_MAX) throw new SlackError(code, `The JSON is over ${DEPTH_MAX} levels deep.`);
    if (depth === 0 && !isInString && character === "}") end = at + 1;
  }
  // A remainder that looks like JSON may be part of the message, so it is kept and fails below.
  if (/[{[:]/.test(text.slice(end))) end = text.length;
  try {
    return parseWithWrittenValues(repaired + text.slice(from, end));
  } catch {
    throw new SlackError(code, "The JSON is malformed.");
  }
}

/**
 * A field's value is shown as text, so a number stays as it is written: a double would change
 * 1234567890123456789 and 1.10. Other numbers stay numbers, since apps read their own data back.
 */
function parseWithWrittenValues(json: string): unknown {
  if (!MAY_HAVE_FIELDS.test(json)) return JSON.parse(json);
  const written = new Map<unknown, Map<string, string>>();
  function revive(this: unknown, key: string, value: unknown, token?: { source: string }): unknown {
    if (typeof value === "number" && token && token.source !== String(value))
      written.set(this, (written.get(this) ?? new Map()).set(key, token.source));
    return value;
  }
  const parsed: unknown = JSON.parse(json, revive);
  for (const field of shownFieldsIn(parsed)) {
    Object.assign(field, Object.fromEntries(written.get(field) ?? []));
  }
  return parsed;
}

/** The `fields` of a message and of its attachments. Mattermost ignores the case of keys. */
function shownFieldsIn(value: unknown): Fields[] {
  return listOf(value)
    .flatMap((one) => Object.entries(one))
    .flatMap(([key, inner]) => {
      if (/^fields$/i.test(key)) return listOf(inner);
      return /^(attachments|props|update)$/i.test(key) ? shownFieldsIn(inner) : [];
    });
}
