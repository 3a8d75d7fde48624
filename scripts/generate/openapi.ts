// The OpenAPI document of the HTTP API. Its schemas follow the protocol's json.ts and from-json.ts.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./buf.ts";
import { type Field, type Method, operationsOf, type ProtoFile } from "./contract.ts";

const SCALARS: Readonly<Record<string, object>> = {
  bool: { type: "boolean" },
  string: { type: "string" },
  bytes: { type: "string", contentEncoding: "base64" },
  double: { type: "number" },
  uint32: { type: "integer", minimum: 0, maximum: 2 ** 32 - 1 },
  uint64: { type: "integer", minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
  int64: { type: "integer" },
};

const described = (comment: string) => comment && { description: comment.replaceAll("\n", " ") };
const json = (schema: object) => ({ content: { "application/json": { schema } } });

export function openApiOf(contract: readonly ProtoFile[]): object {
  const schemas = new Schemas(contract);
  const error = { type: "object", properties: { error: schemas.of("Error") } };
  const refusal = { $ref: "#/components/responses/Refusal" };
  const pathOf = (service: string, { name, request, response, options }: Method) => {
    const reasons = options?.errors?.length ? ` Its own errors: ${options.errors.join(", ")}.` : "";
    const post = {
      operationId: name,
      tags: [service],
      description: schemas.commentOf(request) + reasons,
      ...(options?.auth === "AUTH_NONE" && { security: [] }),
      requestBody: json(schemas.of(request)),
      responses: { 200: { description: "Done.", ...json(schemas.of(response)) }, default: refusal },
    };
    return [`/v1/${service}/${name}`, { post }];
  };
  const calls = ["Chat", "Cluster"].flatMap((service) =>
    operationsOf(contract, service)
      .filter(({ isStreaming }) => !isStreaming)
      .map((method) => pathOf(service, method)),
  );
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  return {
    openapi: "3.1.0",
    info: { title: "Parley", version },
    security: [{ token: [] }],
    paths: { ...Object.fromEntries(calls), "/v1/events": { get: eventsOf(schemas, refusal) } },
    components: {
      securitySchemes: { token: { type: "http", scheme: "bearer" } },
      responses: { Refusal: { description: "The request failed.", ...json(error) } },
      schemas: Object.fromEntries(schemas.used),
    },
  };
}

function eventsOf(schemas: Schemas, refusal: object): object {
  const cursor = {
    description: "The id of the last message that was read. Without one, the stream begins now.",
    schema: SCALARS.string,
  };
  const properties = {
    revision: SCALARS.uint64,
    events: { type: "array", items: schemas.of("Event") },
  };
  return {
    operationId: "Events",
    tags: ["Chat"],
    description: "Streams the caller's events. Each message's data has those of one revision.",
    parameters: [
      { name: "cursor", in: "query", ...cursor },
      { name: "Last-Event-ID", in: "header", ...cursor },
    ],
    responses: {
      200: {
        description: "Server-sent events. The schema is that of their data.",
        content: { "text/event-stream": { schema: { type: "object", properties } } },
      },
      default: refusal,
    },
  };
}

/** Holds only the types that are referred to. */
class Schemas {
  readonly used = new Map<string, object>();
  readonly #messages;
  readonly #enums;

  constructor(contract: readonly ProtoFile[]) {
    this.#messages = new Map(contract.flatMap((it) => it.messages).map((it) => [it.name, it]));
    this.#enums = new Map(contract.flatMap((it) => it.enums).map((it) => [it.name, it]));
  }

  commentOf(name: string): string {
    return this.#messages.get(name)?.comment.replaceAll("\n", " ") ?? "";
  }

  of(type: string): object {
    const scalar = SCALARS[type];
    if (scalar !== undefined) return scalar;
    if (!this.used.has(type)) this.used.set(type, {}).set(type, this.#define(type));
    return { $ref: `#/components/schemas/${type}` };
  }

  #define(type: string): object {
    const [message, choice] = [this.#messages.get(type), this.#enums.get(type)];
    if (choice !== undefined) {
      const names = choice.values.map(({ name }) => name);
      return { type: "string", enum: names, ...described(choice.comment) };
    }
    if (message === undefined) throw new Error(`The type ${type} has no schema.`);
    const properties = message.fields.map((field) => [field.name, this.#property(field)]);
    return {
      type: "object",
      ...described(message.comment),
      properties: Object.fromEntries(properties),
    };
  }

  #property({ type, label, comment }: Field): object {
    const schema = label === "repeated" ? { type: "array", items: this.of(type) } : this.of(type);
    return { ...schema, ...described(comment) };
  }
}
