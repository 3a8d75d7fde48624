// Every reason and subject of an error.
import { named, operationsOf, type Reason } from "../../generate/contract.ts";
import { code, type Page, table } from "../markdown.ts";
import { CONTRACT, MESSAGES, prose, REASONS, typeBlocks, typeLink } from "../wire/parts.ts";

const PAGE = "errors.md";
const OPERATIONS = ["Chat", "Cluster"].flatMap((service) => operationsOf(CONTRACT, service));
const HEAD = ["reason", "code", "retry", "meaning"];

function rowOf({ name, code: status, retry, comment }: Reason): string[] {
  const when = retry?.replace("RETRY_", "").toLowerCase() ?? "no";
  return [code(name), `${status.number} ${status.name}`, when, comment];
}

const from = (source: string | undefined) =>
  REASONS.filter((reason) => reason.source === source).sort((a, b) => (a.name < b.name ? -1 : 1));

function listersOf({ name }: Reason): string {
  return OPERATIONS.filter(({ options }) => options?.errors?.includes(name))
    .map(({ request }) => typeLink(PAGE, request))
    .join(", ");
}

export function pages(): Page[] {
  const subjects = CONTRACT.flatMap((file) => file.subjects);
  const blocks = [
    prose("errors"),
    ...["Error", "TextReference", "TextValue"].flatMap((type) =>
      typeBlocks(PAGE, named(MESSAGES, type)),
    ),
    "## Of any operation",
    table(HEAD, from("SOURCE_ANY_OPERATION").map(rowOf)),
    "A write can also fail with these.",
    table(HEAD, from("SOURCE_ANY_WRITE").map(rowOf)),
    "## Of particular operations",
    table(
      [...HEAD, "operations"],
      from(undefined).map((one) => [...rowOf(one), listersOf(one)]),
    ),
    "## Of the SDK",
    "The SDK reports these by itself. It also uses the reasons above for what it refuses to send.",
    table(HEAD, from("SOURCE_SDK").map(rowOf)),
    "## Between nodes",
    "Clients never get these. Operators see them in a server's log.",
    table(HEAD, from("SOURCE_PEERS").map(rowOf)),
    "## Subjects",
    "A subject says what an error is about, so that a client can word it in the user's language.",
    table(
      ["subject", "meaning"],
      subjects.map(({ name, comment }) => [code(name), comment]),
    ),
  ];
  return [{ file: PAGE, blocks }];
}
