// Wires the features into the four .proto files that must name all their operations, commands and
// events. It writes the lines between "BEGIN generated" and "END generated", and nothing else.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ContractError, ROOT } from "./buf.ts";
import { FOLDER, type Message, readContract, snakeCase } from "./contract.ts";

/** A field of a oneof, before it has its number. */
interface Case {
  readonly type: string;
  readonly name: string;
  readonly comment?: string;
}

const read = (name: string) => readFileSync(join(ROOT, FOLDER, `${name}.proto`), "utf8");

/** The names of the features' files, from the list in chat_messages.proto. */
export function featureNames(): string[] {
  return read("chat_messages").match(/(?<=^import public "parley\/v1\/)\w+/gm) ?? [];
}

/** What the four files should hold, by their paths from the root. */
export function wiredFiles(): Map<string, string> {
  const messages = readContract(featureNames()).flatMap((file) => file.messages);
  const requests = messages.filter(({ operation }) => operation !== undefined);
  const session = read("session");
  const command = read("command");
  const events = read("chat_messages");

  const operationNumber = numbering(linesOf(session, "requests"), linesOf(command, "commands"));
  const commandNumber = (name: string) =>
    numbersIn(linesOf(command, "commands")).get(name) ?? operationNumber(name);
  const casesOf = (suffix: string) => requests.map((request) => caseOf(request, suffix));

  const wired = {
    chat: withLines(read("chat"), "methods", requests.flatMap(methodLines)),
    session: withLines(
      withLines(session, "requests", fieldLines(casesOf("Request"), operationNumber)),
      "responses",
      fieldLines(casesOf("Response"), operationNumber),
    ),
    command: withLines(command, "commands", fieldLines(commandsOf(messages), commandNumber)),
    chat_messages: withLines(
      events,
      "events",
      fieldLines(messages.flatMap(eventsOf), numbering(linesOf(events, "events"))),
    ),
  };
  return new Map(Object.entries(wired).map(([name, text]) => [`${FOLDER}/${name}.proto`, text]));
}

const stemOf = ({ name }: Message) => name.replace(/(Request|Command)$/, "");

function caseOf(message: Message, suffix: string): Case {
  return { type: stemOf(message) + suffix, name: snakeCase(stemOf(message)) };
}

/** Every `XCommand`, and the request of every write that has no command. */
function commandsOf(messages: readonly Message[]): Case[] {
  const names = new Set(messages.map(({ name }) => name));
  return messages.flatMap((message) => {
    const { name, operation, loggedAs } = message;
    if (name.endsWith("Command")) return [caseOf(message, "Command")];
    if (loggedAs === "") return [];
    if (loggedAs !== undefined && !names.has(loggedAs)) {
      throw new ContractError(`${name} is logged as ${loggedAs}, which no feature declares.`);
    }
    const hasCommand = names.has(loggedAs ?? `${stemOf(message)}Command`);
    return operation?.kind === "KIND_WRITE" && !hasCommand ? [caseOf(message, "Request")] : [];
  });
}

function eventsOf({ name: type, events }: Message): Case[] {
  return events.map(({ name, comment }) => ({ type, name, comment }));
}

function methodLines(request: Message): string[] {
  const { kind = "KIND_UNSPECIFIED", auth = "AUTH_UNSPECIFIED", errors } = request.operation ?? {};
  const rpc = stemOf(request);
  const listed = errors ? `, errors: [${errors.map((reason) => `"${reason}"`).join(", ")}]` : "";
  return [
    `rpc ${rpc}(${request.name}) returns (${rpc}Response) {`,
    `  option (method) = {kind: ${kind}, auth: ${auth}${listed}};`,
    "}",
  ];
}

function fieldLines(cases: readonly Case[], numberOf: (name: string) => number): string[] {
  return cases
    .map((one) => ({ ...one, number: numberOf(one.name) }))
    .sort((a, b) => a.number - b.number)
    .flatMap(({ type, name, comment, number }) => [
      ...(comment ? comment.split("\n").map((line) => `// ${line}`) : []),
      `${type} ${name} = ${number};`,
    ]);
}

function numbersIn(lines: string): Map<string, number> {
  const fields = lines.matchAll(/^ *\w+ (\w+) = (\d+);$/gm);
  return new Map(fields.map(([, name = "", number]) => [name, Number(number)]));
}

/**
 * The generated lines are the record of the numbers, so a field keeps the one that it has in
 * `lines`. A new field gets the next that is free in `others` too, where it may need the same.
 */
function numbering(lines: string, others = ""): (name: string) => number {
  const numbers = numbersIn(lines);
  let last = Math.max(...numbers.values(), ...numbersIn(others).values());
  return (name) => {
    const number = numbers.get(name) ?? ++last;
    numbers.set(name, number);
    return number;
  };
}

/** Splits a file around its generated lines of one sort. */
function split(text: string, sort: string) {
  const pattern = `^( *)// BEGIN generated ${sort}\\b.*\\n([^]*?)(?=^ *// END generated$)`;
  const match = new RegExp(pattern, "dm").exec(text);
  const [start, end] = match?.indices?.[2] ?? [];
  if (match === null) throw new ContractError(`The marks around the generated ${sort} are gone.`);
  const [, indent, lines = ""] = match;
  return { before: text.slice(0, start), indent, lines, after: text.slice(end) };
}

const linesOf = (text: string, sort: string) => split(text, sort).lines;

/** The blank lines keep the marks from becoming the comments of fields. */
function withLines(text: string, sort: string, lines: readonly string[]): string {
  const { before, indent, after } = split(text, sort);
  return `${before}\n${lines.map((line) => `${indent}${line}\n`).join("")}\n${after}`;
}
