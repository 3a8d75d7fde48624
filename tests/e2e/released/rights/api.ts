// Calls any operation of a server, and says whether it was allowed.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { Agent, type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Release } from "../../../harness/program-before.ts";
import { framed, RawGrpc } from "../../../harness/raw-grpc.ts";
import { type Fields, reasonOf, Stranger } from "../../../harness/stranger.ts";
import { until } from "../../../harness/until.ts";
import type { LoneServer } from "../lone-server.ts";

export const ALLOWED = "allowed";
/** These refusals say nothing about a right, so the call is repeated. */
const BUSY = /^(RATE_LIMITED|OVERLOADED|DEADLINE_EXCEEDED|APP_UNAVAILABLE|HTTP 429|HTTP 503)$/;
const STREAMS = ["Subscribe", "Cluster/Watch", "Cluster/Backup"];

export interface Call {
  /** As in `Send`, `Cluster/Status`, `chat.delete`, `mcp/send` or `PUT /scim/v2/Users/{id}`. */
  readonly operation: string;
  readonly token: string;
  readonly fields: Fields;
}

export interface Answer {
  /** `ALLOWED`, or the reason of the refusal. */
  readonly outcome: string;
  readonly body: string;
}

/** The operations that a release's own files name. */
export function operationsOf({ root }: Release): string[] {
  const namesIn = (file: string, pattern: RegExp, prefix = ""): string[] => {
    const matches = readFileSync(join(root, file), "utf8").split("\n## Events")[0]?.match(pattern);
    return (matches ?? []).map((name) => prefix + name);
  };
  const methods = /(?<=^ {2}rpc )\w+/gm;
  const api = [
    ...namesIn("proto/parley/v1/chat.proto", methods),
    ...namesIn("proto/parley/v1/cluster.proto", methods, "Cluster/"),
    ...namesIn("docs/reference/slack.md", /(?<=^\| `)[\w.]+/gm),
  ];
  if (!api.includes("CreateAssistantToken")) return api;
  return [...api, ...namesIn("docs/reference/mcp.md", /(?<=^## )\w+/gm, "mcp/")];
}

export const isRoute = (operation: string): boolean => operation.includes(" ");

/** Slack's methods and MCP's tools refuse with the status 200, unless the server is busy. */
function refusedIf(failure: RegExp, { outcome, body }: Answer): Answer {
  if (BUSY.test(outcome) || !failure.test(body)) return { outcome, body };
  return { outcome: /"error\\?":\\?"(\w+)/.exec(body)?.[1] ?? "refused", body };
}

/** The connections to a server, until it stops. */
export class Api {
  readonly server: LoneServer;
  /** Node's own client, because `fetch` takes more processor time than the server does. */
  readonly #agent = new Agent({ keepAlive: true, timeout: 2_000 });
  readonly #grpc: Stranger;

  constructor(server: LoneServer) {
    this.server = server;
    this.#grpc = new Stranger(server.address);
  }

  async answer(call: Call): Promise<Answer> {
    let answer: Answer = { outcome: "", body: "" };
    await until(async () => {
      answer = await this.#send(call);
      return !BUSY.test(answer.outcome);
    }, `a server that is not too busy for ${call.operation}`);
    return answer;
  }

  async #send(call: Call): Promise<Answer> {
    const { operation, token, fields } = call;
    const post = (path: string, json = fields) => this.#overHttp("POST", path, token, json);
    if (isRoute(operation)) {
      const [method = "", route = ""] = operation.split(" ");
      const path = route.replace(/\{(\w+)\}/, (_, name) => String(fields[name]));
      return await this.#overHttp(method, path, token, fields);
    }
    if (operation.includes(".")) return refusedIf(/^\{"ok":false/, await post(`/api/${operation}`));
    if (operation.startsWith("mcp/")) {
      const params = { name: operation.slice("mcp/".length), arguments: fields };
      const answer = await post("/mcp", { jsonrpc: "2.0", id: 1, method: "tools/call", params });
      return refusedIf(/"isError":true|"error":\{/, answer);
    }
    if (STREAMS.includes(operation)) return await this.#overStream(call);
    if (operation.startsWith("Cluster/")) return await this.#overGrpc(call);
    return await post(`/v1/Chat/${operation}`);
  }

  async #overHttp(method: string, path: string, token: string, json: Fields): Promise<Answer> {
    const headers = {
      accept: "application/json, text/event-stream",
      "content-type": "application/json",
      ...(token !== "" && { authorization: `Bearer ${token}` }),
    };
    const sent = request(this.server.http + path, { method, headers, agent: this.#agent });
    sent.end(/GET|DELETE/.test(method) ? undefined : JSON.stringify(json));
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    const body = await text(response);
    const status = Number(response.statusCode);
    if (status < 300) return { outcome: ALLOWED, body };
    return { outcome: /"reason":"(\w+)"/.exec(body)?.[1] ?? `HTTP ${status}`, body };
  }

  /** The operator's token does not count over HTTP. */
  async #overGrpc({ operation, token, fields }: Call): Promise<Answer> {
    this.#grpc.token = token;
    const reply = this.#grpc.cluster(operation.slice("Cluster/".length), fields);
    return { outcome: await reply.then(() => ALLOWED, reasonOf), body: "" };
  }

  /** A stream is allowed if it has a first message. */
  async #overStream({ operation, token }: Call): Promise<Answer> {
    const method = operation.includes("/") ? operation : `Chat/${operation}`;
    const connection = new RawGrpc(this.server.address);
    const { stream, ended } = connection.open(`parley.v1.${method}`, { token });
    const begun = new Promise((resolve) => stream.once("data", resolve));
    stream.end(framed(new Uint8Array()));
    const outcome = await Promise.race([
      begun.then(() => ALLOWED),
      ended.then((end) => end.reason),
    ]);
    await connection.close();
    return { outcome, body: "" };
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
    this.#grpc.close();
  }
}
