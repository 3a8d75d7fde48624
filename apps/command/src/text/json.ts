// Replies as JSON for scripts: the names of the .proto files, enums as words.
import {
  Consistency,
  MemberRole,
  MemberState,
  RoomRemovalReason,
  RoomRole,
  RoomVisibility,
} from "@parley/protocol";
import { type Lines, printLines } from "./lines.ts";

type Enum = Readonly<Record<string, number>>;

/** By field name. `role` means different things in a room and in a cluster. */
const CHAT_ENUMS = new Map<string, Enum>([
  ["visibility", RoomVisibility],
  ["role", RoomRole],
  ["reason", RoomRemovalReason],
  ["consistency", Consistency],
]);
const CLUSTER_ENUMS = new Map<string, Enum>([
  ["role", MemberRole],
  ["targetRole", MemberRole],
  ["state", MemberState],
]);

function nameOf(kind: Enum, value: number): string | number {
  return Object.keys(kind).find((name) => kind[name] === value) ?? value;
}

function snakeCase(key: string): string {
  return key.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

function convert(value: unknown, enums: ReadonlyMap<string, Enum>, kind?: Enum): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("base64");
  if (Array.isArray(value)) return value.map((item) => convert(item, enums, kind));
  if (typeof value === "number" && kind !== undefined) return nameOf(kind, value);
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).map(([key, field]) => {
    // ts-proto's union of a oneof: its case becomes the field, as in the .proto file.
    const [name, inner] = field?.$case ? [field.$case, field.value] : [key, field];
    return [snakeCase(name), convert(inner, enums, enums.get(name))];
  });
  return Object.fromEntries(fields);
}

/** Terminals obey some characters that JSON leaves as they are. */
function jsonWith(enums: ReadonlyMap<string, Enum>): (message: object) => string {
  const escaped = (character: string) => `\\u00${character.charCodeAt(0).toString(16)}`;
  return (message) => JSON.stringify(convert(message, enums)).replace(/[\u007f-\u009f]/g, escaped);
}

export const chatJson = jsonWith(CHAT_ENUMS);
export const clusterJson = jsonWith(CLUSTER_ENUMS);

/** Prints the reply with --json, and the lines without. */
export type Print = (reply: object, ...lines: Lines) => void;

export function printer(asJson: boolean, encode: (reply: object) => string): Print {
  return (reply, ...lines) => printLines(asJson ? [encode(reply)] : lines);
}
