// The session protocol: how to speak it, then its messages and limits.
import { type Message, named } from "../../generate/contract.ts";
import { code, type Page, table } from "../markdown.ts";
import { CONTRACT, limitBlocks, prose, typeBlocks, typeLink } from "../wire/parts.ts";

const PAGE = "session.md";

/** A request and a reply have a field for each operation. Those get one table for both. */
function withoutOperations(message: Message): Message {
  const fields = message.fields.filter(({ type }) => !/\B(Request|Response)$/.test(type));
  return { ...message, fields };
}

export function pages(): Page[] {
  const file = named(CONTRACT, "session");
  const frames = file.messages.filter(({ name }) => name.endsWith("Frame"));
  const parts = file.messages.filter((message) => !frames.includes(message));
  const operations = named(parts, "Request").fields.filter(({ oneof }) => oneof === "op");
  const blocks = [
    prose("session"),
    "## Messages",
    ...[...frames, ...parts].flatMap((message) => typeBlocks(PAGE, withoutOperations(message))),
    "## The fields of the operations",
    "A `Request` has one of these as its `op`. Its `Reply` has the same as its `result`, or `error`.",
    table(
      ["field", "operation"],
      operations.map(({ name, type }) => [code(name), typeLink(PAGE, type)]),
    ),
    ...limitBlocks(file),
  ];
  return [{ file: PAGE, blocks }];
}
