// HTTP: for programs that look after the node `/livez` (the process answers), `/readyz` (it can serve requests) and `/metrics`
// (for Prometheus); for browsers the page, and the session, a WebSocket at `/session`.
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { createServer as createHttpsServer, type Server as HttpsServer } from "node:https";
import type { Socket } from "node:net";
import { type Logger, RareWarnings } from "@parley/cluster";
import { callerOf } from "../config/caller.ts";
import type { Networks } from "../config/networks.ts";
import { systemClock } from "../platform/clock.ts";
import type { NodeTls } from "../tls/node-tls.ts";
import type { MemberOrigins } from "./member-origins.ts";
import { SESSION_PATH, type SessionSockets } from "./session-socket.ts";
import type { WebApp } from "./web-app.ts";

// An import of node:http would load Node's fetch and WebSocket, too, which takes as long as a good part of a node's start.
const { createServer } = process.getBuiltinModule("node:http");

export interface Readiness {
  readonly ready: boolean;
  /** Shown as JSON; why not, and what the node knows of its cluster. */
  readonly detail: object;
}

export interface HttpParts {
  readonly readiness: () => Readiness;
  /** The exposition, and its content type. */
  readonly metrics: { readonly contentType: string; text(): Promise<string> };
  /** Who gets them, and the details of readiness. Left out: everybody. */
  readonly metricsFor?: Networks | undefined;
  readonly origins: MemberOrigins;
  /** Believed for whom they ask. */
  readonly proxies: Networks;
  /** Of browsers. */
  readonly sessions: SessionSockets;
  /** Connections at once; beyond them only programs that look after the node are answered. */
  readonly connectionsMax: number;
  readonly logger: Logger;
  /** Left out: it was not built, or this node serves no clients. */
  readonly webApp?: WebApp | undefined;
  /** Left out: plain HTTP. */
  readonly tls?: NodeTls | undefined;
}

/** Room beyond `connectionsMax` for those who look after the node. */
const PROBE_CONNECTIONS = 128;
const HEADERS_TIMEOUT_MS = 5_000;

const SERVER_OPTIONS = {
  maxHeaderSize: 16 * 1024,
  headersTimeout: HEADERS_TIMEOUT_MS,
  requestTimeout: 10_000,
  // Load balancers keep idle connections for 60 s: closed earlier here, one would now and then carry a request that nobody answers.
  keepAliveTimeout: 72_000,
  connectionsCheckingInterval: 1_000,
} as const;

const NO_WEB_SOCKET =
  "the request is for no WebSocket; a proxy has to pass on that it is (nginx: proxy_http_version 1.1; " +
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

/** Without the query. Programs that go through a proxy name the host here, too. */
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
      // Everything else that asks for an upgrade is answered as if it had not: with what it wants, or why it can't be.
      shouldUpgradeCallback: (request: IncomingMessage) =>
        pathOf(request) === SESSION_PATH &&
        !this.#surplus.has(request.socket) &&
        origins.sessionProblem(request.headers) === undefined,
    };
    const onRequest = (request: IncomingMessage, response: ServerResponse) =>
      this.#answer(request, response);
    if (tls === undefined) {
      this.#server = createServer(options, onRequest);
    } else {
      // A browser that is asked for a certificate asks its user: nobody needs one here.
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

  /** Rejects when the address is taken. */
  listen(host: string, port: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen({ host, port }, () => {
        this.#server.removeListener("error", reject);
        this.#server.on("error", ({ message }) =>
          this.#warnings.warn("accept", { error: message }, "cannot accept HTTP connections"),
        );
        resolve();
      });
    });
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
      "no more HTTP connections (limits.connections_max, or the limit of open files): browsers are sent to other nodes";
    this.#warnings.warn("full", { connectionsMax }, message);
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    // Nothing here takes a body; what comes is thrown away, and a long one ends the connection.
    request.resume();
    if (request.method !== "GET" && request.method !== "HEAD") {
      response.setHeader("allow", "GET, HEAD");
      response.setHeader("connection", "close");
      answer(response, 405, { error: "only GET is served here" });
      return;
    }
    // Idle connections must not keep people out.
    const isBusy = this.#connections > this.#parts.connectionsMax / 2;
    if (isBusy) response.setHeader("connection", "close");
    const path = pathOf(request);
    if (this.#answerProbe(request, response, path)) return;
    if (this.#surplus.has(request.socket)) {
      response.setHeader("retry-after", "5");
      answer(response, 503, { error: "this node is full; try again soon, or another node" });
      return;
    }
    this.#answerBrowser(request, response, path);
  }

  /** Under whatever name: programs that look after a node have names of their own for it. */
  #answerProbe(request: IncomingMessage, response: ServerResponse, path: string): boolean {
    const { readiness, metricsFor } = this.#parts;
    const isTold = () => metricsFor?.has(this.#callerOf(request)) !== false;
    switch (path) {
      case "/livez":
        answer(response, 200, { live: true });
        return true;
      case "/readyz": {
        const { ready, detail } = readiness();
        answer(response, ready ? 200 : 503, isTold() ? { ready, ...detail } : { ready });
        return true;
      }
      case "/metrics":
        if (isTold()) this.#answerMetrics(response);
        else answer(response, 403, { error: "http.metrics_for does not name your address" });
        return true;
      default:
        return false;
    }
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
      const error = "the web app is not built on this machine: `npm start` builds it";
      answer(response, 404, { error });
    } else {
      const error = "nothing here; there are /livez, /readyz, /metrics and the WebSocket /session";
      answer(response, 404, { error });
    }
  }
}
