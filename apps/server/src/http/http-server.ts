// HTTP: `/livez`, `/readyz` and `/metrics` for probes; the page and `/session` for browsers.
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { createServer as createHttpsServer, type Server as HttpsServer } from "node:https";
import type { Socket } from "node:net";
import { type Logger, RareWarnings } from "@parley/cluster";
import { systemClock } from "@parley/platform/clock";
import { listenOn } from "@parley/platform/listen";
import { callerOf, type Networks } from "../config/networks.ts";
import type { NodeTls } from "../tls/node-tls.ts";
import type { MemberOrigins } from "./member-origins.ts";
import { SESSION_PATH, type SessionSockets } from "./session-socket.ts";
import type { WebApp } from "./web-app.ts";

// Importing node:http would also load fetch and WebSocket, which slows a node's start.
const { createServer } = process.getBuiltinModule("node:http");

export interface HttpParts {
  readonly readiness: () => { readonly ready: boolean; readonly detail: object };
  readonly metrics: { readonly contentType: string; text(): Promise<string> };
  /** Who gets metrics and readiness details. Default: everyone. */
  readonly metricsFor?: Networks | undefined;
  readonly origins: MemberOrigins;
  /** Trusted to say whom they call for. */
  readonly proxies: Networks;
  readonly sessions: SessionSockets;
  /** Beyond this, only probes are answered. */
  readonly connectionsMax: number;
  readonly logger: Logger;
  /** Left out: it was not built, or this node serves no clients. */
  readonly webApp?: WebApp | undefined;
  /** Left out: plain HTTP. */
  readonly tls?: NodeTls | undefined;
}

/** Room beyond `connectionsMax`. */
const PROBE_CONNECTIONS = 128;
const HEADERS_TIMEOUT_MS = 5_000;

const SERVER_OPTIONS = {
  maxHeaderSize: 16 * 1024,
  headersTimeout: HEADERS_TIMEOUT_MS,
  requestTimeout: 10_000,
  // Longer than load balancers' 60 s, or they would sometimes reuse a closing connection.
  keepAliveTimeout: 72_000,
  connectionsCheckingInterval: 1_000,
} as const;

const NO_WEB_SOCKET =
  "not a WebSocket request; a proxy must forward the upgrade headers (nginx: proxy_http_version 1.1; " +
  "proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;)";

function answer(response: ServerResponse, code: number, body: object): void {
  answerText(response, code, "application/json; charset=utf-8", `${JSON.stringify(body)}\n`);
}

function answerText(response: ServerResponse, code: number, type: string, text: string): void {
  response.writeHead(code, {
    "content-type": type,
    "content-length": Buffer.byteLength(text),
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
  });
  response.end(text);
}

/** Clients of a proxy send a whole URL. */
function pathOf({ url = "/" }: IncomingMessage): string {
  return URL.parse(url, "http://node")?.pathname ?? "/";
}

export class HttpServer {
  readonly #parts: HttpParts;
  readonly #server: Server | HttpsServer;
  readonly #warnings: RareWarnings;
  #connections = 0;
  /** Came when there were `connectionsMax` already. */
  readonly #surplus = new WeakSet<Socket>();

  constructor(parts: HttpParts) {
    this.#parts = parts;
    this.#warnings = new RareWarnings(parts.logger, systemClock);
    const { origins, sessions, tls } = parts;
    const options = {
      ...SERVER_OPTIONS,
      // Other upgrade requests get an ordinary answer, which can explain the refusal.
      shouldUpgradeCallback: (request: IncomingMessage) =>
        pathOf(request) === SESSION_PATH &&
        !this.#surplus.has(request.socket) &&
        origins.sessionProblem(request.headers) === undefined,
    };
    const onRequest = this.#answer.bind(this);
    if (tls === undefined) {
      this.#server = createServer(options, onRequest);
    } else {
      // No client certificate is requested: a browser would prompt its user.
      const secure = { ...options, handshakeTimeout: HEADERS_TIMEOUT_MS, ...tls.contextOptions };
      const server = createHttpsServer(secure, onRequest);
      tls.onChange((changed) => server.setSecureContext(changed));
      this.#server = server;
    }
    this.#server.on("upgrade", (request, socket, head) =>
      sessions.upgrade(request, socket, head, this.#callerOf(request)),
    );
    const opened = tls === undefined ? "connection" : "secureConnection";
    this.#server.on(opened, (socket: Socket) => this.#onConnection(socket));
    this.#server.on("drop", () => this.#warnOfLimit());
    this.#server.maxConnections = parts.connectionsMax + PROBE_CONNECTIONS;
    this.#server.maxRequestsPerSocket = 1_000;
  }

  /** Open now, browsers' sessions among them. */
  get connectionCount(): number {
    return this.#connections;
  }

  async listen(host: string, port: number): Promise<void> {
    await listenOn(this.#server, { host, port });
    this.#server.on("error", ({ message }) =>
      this.#warnings.warn("accept", { error: message }, "cannot accept HTTP connections"),
    );
  }

  close(): void {
    this.#parts.sessions.close();
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #onConnection(socket: Socket): void {
    if (this.#connections >= this.#parts.connectionsMax) {
      this.#surplus.add(socket);
      this.#warnOfLimit();
    }
    this.#connections += 1;
    socket.once("close", () => {
      this.#connections -= 1;
    });
  }

  #callerOf({ socket, headers }: IncomingMessage): string {
    const forwardedFor = String(headers["x-forwarded-for"] ?? "");
    return callerOf(socket.remoteAddress ?? "", forwardedFor, this.#parts.proxies);
  }

  #warnOfLimit(): void {
    const { connectionsMax } = this.#parts;
    const message =
      "too many HTTP connections (limits.connections_max, or the open file limit): browsers are sent to other nodes";
    this.#warnings.warn("full", { connectionsMax }, message);
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    // Nothing here takes a body; what comes is thrown away, and a long one ends the connection.
    request.resume();
    if (request.method !== "GET" && request.method !== "HEAD") {
      response.setHeader("allow", "GET, HEAD");
      response.setHeader("connection", "close");
      answer(response, 405, { error: "only GET is supported" });
      return;
    }
    // Idle connections must not keep people out.
    const isBusy = this.#connections > this.#parts.connectionsMax / 2;
    if (isBusy) response.setHeader("connection", "close");
    const path = pathOf(request);
    const { readiness, metricsFor } = this.#parts;
    const seesDetails = () => metricsFor?.has(this.#callerOf(request)) !== false;
    // Probes are answered under any host name, and even when the node is full.
    if (path === "/livez") answer(response, 200, { live: true });
    else if (path === "/readyz") {
      const { ready, detail } = readiness();
      answer(response, ready ? 200 : 503, seesDetails() ? { ready, ...detail } : { ready });
    } else if (path === "/metrics") {
      if (seesDetails()) void this.#answerMetrics(response);
      else answer(response, 403, { error: "your address is not in http.metrics_for" });
    } else if (this.#surplus.has(request.socket)) {
      response.setHeader("retry-after", "5");
      answer(response, 503, { error: "this node is full; try again soon or use another node" });
    } else this.#answerBrowser(request, response, path);
  }

  async #answerMetrics(response: ServerResponse): Promise<void> {
    const { metrics } = this.#parts;
    try {
      answerText(response, 200, metrics.contentType, await metrics.text());
    } catch (cause) {
      answer(response, 500, { error: String(cause) });
    }
  }

  #answerBrowser(request: IncomingMessage, response: ServerResponse, path: string): void {
    const { origins, webApp } = this.#parts;
    if (path === SESSION_PATH) {
      const error = origins.sessionProblem(request.headers) ?? NO_WEB_SOCKET;
      // Browsers tell neither people nor pages why a WebSocket was refused.
      this.#warnings.warn("session", {}, `refused a session: ${error}`);
      response.setHeader("upgrade", "websocket");
      answer(response, error === NO_WEB_SOCKET ? 426 : 403, { error });
    } else if (webApp?.has(path) === true) {
      const error = origins.hostProblem(request.headers.host);
      if (error === undefined) webApp.answer(request, response, path, origins.connectSources());
      else answer(response, 421, { error });
    } else if (webApp === undefined && path === "/") {
      const error = "the web app isn't built on this machine: run `npm start` to build it";
      answer(response, 404, { error });
    } else {
      const error = "not found; try /livez, /readyz, /metrics or the WebSocket /session";
      answer(response, 404, { error });
    }
  }
}
