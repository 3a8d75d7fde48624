// The operations of the chat and the cluster: an overview, and a page for each .proto file.
import { type Method, named, operationsOf, type ProtoFile } from "../../generate/contract.ts";
import { code, type Page, table } from "../markdown.ts";
import {
  CONTRACT,
  fieldTable,
  fileOf,
  limitBlocks,
  link,
  MESSAGES,
  pageOf,
  prose,
  typeBlocks,
  typeLink,
} from "../wire/parts.ts";
import { permissionsOf } from "../wire/permissions.ts";

const OPERATIONS = ["Chat", "Cluster"].flatMap((service) =>
  operationsOf(CONTRACT, service).map((method) => ({ ...method, service })),
);
type Operation = Method & { readonly service: string };

/** Titles and openings, where the file's own speak of .proto files. */
const OPENINGS: Readonly<Record<string, readonly [title: string, text: string]>> = {
  chat_messages: ["Events", "What subscribers hear. A [session](../session.md) carries them too."],
  cluster_messages: ["Cluster", named(named(CONTRACT, "cluster").services, "Cluster").comment],
  sign_ins: ["Sign-ins", named(CONTRACT, "sign_ins").comment],
};

const operationsIn = (file: ProtoFile) =>
  OPERATIONS.filter(({ request }) => fileOf(request) === file);

/** The types that clients meet, as opposed to those of the log and the chat file. */
function publicTypes(): ReadonlySet<string> {
  const types = new Set(OPERATIONS.flatMap(({ request, response }) => [request, response]));
  types.add("ClientFrame").add("ServerFrame");
  // The set grows while it is walked.
  for (const type of types) {
    for (const field of MESSAGES.find(({ name }) => name === type)?.fields ?? []) {
      types.add(field.type);
    }
  }
  return types;
}

function openingOf({ name, comment }: ProtoFile): readonly [title: string, text: string] {
  const title = name.replace(/^./, (first) => first.toUpperCase()).replaceAll("_", " ");
  return OPENINGS[name] ?? [title, comment];
}

function operationBlocks(page: string, operation: Operation): string[] {
  const { service, name, request, response, isStreaming, options } = operation;
  const kind = options?.kind === "KIND_READ" ? "a read" : "a write";
  const [callers, ...inRooms] = permissionsOf(operation);
  const fieldsOf = (label: string, type: string) => {
    const { fields } = named(MESSAGES, type);
    if (type === "Event") return [`**${label}:** ${typeLink(page, type)}.`];
    if (fields.length === 0) return [`**${label}:** no fields.`];
    return [`**${label}**`, fieldTable(page, fields)];
  };
  const own = (options?.errors ?? []).map((reason) => code(reason)).join(", ");
  const common = link(page, `those of any ${kind.slice(2)}`, "errors.md", "of-any-operation");
  return [
    `## ${name}`,
    named(MESSAGES, request).comment.replace(/^(?!- )(.*)\n(?=- )/m, "$1\n\n"),
    `${code(`parley.v1.${service}/${name}`)} is ${kind}. ${callers}`,
    ...inRooms,
    ...fieldsOf("Request", request),
    ...fieldsOf(isStreaming ? "Stream of responses" : "Response", response),
    `**Errors:** ${own && `${own}, and `}${common}.`,
  ];
}

function filePage(file: ProtoFile, shown: ReadonlySet<string>): Page {
  const page = pageOf(file);
  const [title, opening] = openingOf(file);
  const types = [...file.messages, ...file.enums].filter(
    ({ name }) => shown.has(name) && !/(Request|Response)$/.test(name),
  );
  const events = file.messages.flatMap(({ name, comment, events }) =>
    events.map((event) => [code(event.name), typeLink(page, name), event.comment || comment]),
  );
  const blocks = [
    `# ${title}`,
    `${opening} ${link(page, "The overview", "api.md")} says what all operations share.`,
    ...operationsIn(file).flatMap((operation) => operationBlocks(page, operation)),
    ...(events.length > 0 ? ["## Events", table(["event", "content", "when"], events)] : []),
    ...(types.length > 0 ? ["## Types", ...types.flatMap((one) => typeBlocks(page, one))] : []),
    ...limitBlocks(file),
  ];
  return { file: page, blocks };
}

export function pages(): Page[] {
  const shown = publicTypes();
  const files = CONTRACT.filter(
    (file) => pageOf(file).startsWith("api/") && file.messages.some(({ name }) => shown.has(name)),
  );
  const index = files.map((file) => [
    link("api.md", openingOf(file)[0], pageOf(file)),
    operationsIn(file)
      .map(({ request }) => typeLink("api.md", request))
      .join(", "),
  ]);
  const overview = [prose("api"), "## All operations", table(["page", "operations"], index)];
  return [{ file: "api.md", blocks: overview }, ...files.map((file) => filePage(file, shown))];
}
