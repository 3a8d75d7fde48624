// `parley server`: one node with its real clock, disks and sockets.
import { Node, type Replica } from "@parley/chat/server";
import type { PeerTransport } from "@parley/cluster";
import {
  logStoreAt,
  networkFileSystemOf,
  preparePlace,
  SqliteChatStore,
  WitnessStore,
} from "@parley/store";
import { formatAddress, isLoopback, parseAddress } from "../config/addresses.ts";
import { browserProblem } from "../config/browsers.ts";
import { CERTS_FOLDER, defaultHttpPort } from "../config/defaults.ts";
import type { ClusterConfig, ServerNode } from "../config/load.ts";
import { GrpcServer } from "../grpc/grpc-server.ts";
import { GrpcPeerTransport } from "../grpc/peer-transport.ts";
import { HttpServer, type Readiness } from "../http/http-server.ts";
import { MemberOrigins } from "../http/member-origins.ts";
import { SessionSockets } from "../http/session-socket.ts";
import { WebApp } from "../http/web-app.ts";
import { Metrics } from "../metrics/metrics.ts";
import { systemClock } from "../platform/clock.ts";
import type { ProcessLogger } from "../platform/logger.ts";
import { createPasswordHasher } from "../platform/password.ts";
import { sha256, systemRandom } from "../platform/random.ts";
import { NodeTls } from "../tls/node-tls.ts";
import { connectionsWithinLimit } from "./fd-limit.ts";
import { announceSetup, isProxied, reachesBeyondLoopback, setupTokenFor } from "./first-owner.ts";
import { listenAddress } from "./listen-address.ts";
import { logRoleChanges } from "./role-log.ts";
import { operatorTokenHash, type SetupToken } from "./secrets.ts";

/** The address is taken or is not this machine's. */
export class ListenError extends Error {
  override readonly name = "ListenError";
}

export interface ServerOptions {
  readonly config: ClusterConfig;
  readonly self: ServerNode;
  readonly logger: ProcessLogger;
  /** The node cannot go on; called at most once. The process must end. */
  readonly onFatal: (error: unknown) => void;
  /** What its links to peers go through; left out: nothing. */
  readonly around?: ((own: PeerTransport) => PeerTransport) | undefined;
  /** See NodeConfig. */
  readonly isFirstStart?: boolean | undefined;
}

type Phase = "starting" | "serving" | "stopping";

export class ParleyServer {
  readonly #options: ServerOptions;
  readonly #node: Node;
  readonly #tls: NodeTls | undefined;
  readonly #setupToken: SetupToken | undefined;
  readonly #grpc: GrpcServer;
  readonly #http: HttpServer;
  readonly #metrics: Metrics;
  #phase: Phase = "starting";
  #isOfUse = false;
  /** Empty until a server that joins was told. */
  #listenHost: string;

  /** Throws a CertificateError or SecretError when the node's certificates or tokens cannot be used. */
  constructor(options: ServerOptions) {
    const { config, self, logger } = options;
    this.#options = options;
    const owner = { nodeId: self.id, host: self.host };
    this.#tls =
      config.tls === undefined
        ? undefined
        : new NodeTls(config.tls.filesOf(self.id), owner, logger);
    const tls = this.#tls;
    preparePlace(self.dbPath);
    this.#setupToken = setupTokenFor(config, self);
    const transport = new GrpcPeerTransport(config.insecure ? undefined : { tls, logger });
    this.#metrics = new Metrics({
      dbPath: self.dbPath,
      node: () => this.#node.metrics(),
      connections: () => this.#grpc.connectionCount,
      httpConnections: () => this.#http.connectionCount,
      certificateExpiresAtMs: () => tls?.material.expiresAtMs,
    });
    const onSync = (syncMs: number) => this.#metrics.synced(syncMs);
    const logStore = logStoreAt(self.dbPath, onSync);
    const isOpen = () => !isLoopback(this.#listenHost) || isProxied(self);
    this.#listenHost = self.listenHost;
    this.#node = new Node(
      {
        nodeId: self.id,
        nodes: config.nodes,
        join: config.join,
        isFirstStart: options.isFirstStart,
        isWitness: self.isWitness,
        priority: self.priority,
        tuning: config.tuning,
        takesSettings: config.join.length > 0 && !config.hasClusterSettings,
        // Asked when the node begins to serve: by then it knows where it listens.
        get statusRequiresLogin() {
          return isOpen();
        },
        get inviteOnlyByDefault() {
          return isOpen();
        },
        setupTokenHash: this.#setupToken?.hash,
        operatorTokenHash: operatorTokenHash(self.dbPath),
      },
      {
        clock: systemClock,
        random: systemRandom,
        logStore,
        chatStore: self.isWitness
          ? new WitnessStore(logStore)
          : new SqliteChatStore({ dbPath: self.dbPath, owner: logStore, logger }),
        transport: options.around?.(transport) ?? transport,
        hasher: createPasswordHasher(),
        sha256,
        logger,
        listen: (address) => this.#listenWhereTold(address),
        onFatal: options.onFatal,
      },
    );
    const services = () => (this.#phase === "starting" ? undefined : this.#node.services);
    const connectionsMax = connectionsWithinLimit(config.connectionsMax);
    if (connectionsMax < config.connectionsMax) {
      const message = `the limit of open files leaves room for ${connectionsMax} connections on each port`;
      logger.info({ connectionsMax }, message);
    }
    const { proxies, metricsFor } = config;
    this.#grpc = new GrpcServer({
      services,
      transport,
      clock: systemClock,
      logger,
      proxies,
      connectionsMax,
      tls,
    });
    const origins = new MemberOrigins({
      httpAddresses: () => this.#httpAddresses(),
      ownAddress: () => this.#ownHttpAddress(),
      isSecure: tls !== undefined,
    });
    this.#http = new HttpServer({
      readiness: () => this.#readiness(),
      metrics: this.#metrics,
      metricsFor,
      origins,
      proxies,
      sessions: new SessionSockets(services),
      connectionsMax,
      logger,
      webApp: self.isWitness ? undefined : WebApp.load(),
      tls,
    });
  }

  /**
   * Listens, and resolves when the node belongs to its cluster and serves. Rejects with a ListenError, or with what kept the
   * node from starting.
   */
  async start(): Promise<void> {
    const { config, self, logger } = this.#options;
    // The port comes first: a second process on the same files stops here, before it opens them. (A server that
    // joins is told its port later; there the lock on the files has to do.)
    if (self.port !== 0) {
      const host = await this.#listenAddress(self.listenHost);
      await this.#listen("gRPC", host, self.port, () => this.#grpc.listen(host, self.port));
      if (self.httpPort !== 0) {
        await this.#listen("HTTP", host, self.httpPort, () =>
          this.#http.listen(host, self.httpPort),
        );
      }
      const tls = this.#tls !== undefined;
      const fields = { grpc: self.address, http: self.httpAddress, dbPath: self.dbPath, tls };
      logger.info(fields, "listening");
      this.#warnOfBrowsers(self.httpAddress);
    } else {
      const { join } = config;
      logger.info({ join, dbPath: self.dbPath }, `asking ${join.join(", ")} where to listen`);
    }
    const network = networkFileSystemOf(self.dbPath);
    if (network !== undefined) {
      const message = `the data are on a network file system (${network}), where they can be damaged: keep them on a disk of this machine`;
      logger.warn({ event: "network-disk", dbPath: self.dbPath }, message);
    }
    this.#tls?.watch();
    if (config.insecure && reachesBeyondLoopback(config)) {
      const message =
        "insecure: whoever reaches these ports may read along, write, and pass for a node of this cluster";
      logger.warn({ event: "insecure" }, message);
    }
    await this.#node.start();
    if (this.#isStopping()) return;
    this.#phase = "serving";
    const replica = this.#node.replica;
    if (replica !== undefined) {
      logRoleChanges(replica, self.id, logger);
      replica.onViewChanged(() => this.#lookForUse(replica));
      this.#lookForUse(replica);
    }
    announceSetup(this.#node, this.#setupToken, config, self.dbPath, logger);
    logger.info({ event: "serving", witness: self.isWitness }, "serving");
  }

  /** Hands leadership over, drains, flushes, closes; at most a little more than `graceMs`. */
  async stop(graceMs: number): Promise<void> {
    if (this.#isStopping()) return;
    this.#phase = "stopping";
    this.#grpc.health.set(false);
    this.#options.logger.info({ event: "stopping" }, "stopping");
    try {
      await this.#node.stop({ graceMs });
    } finally {
      this.#grpc.close();
      this.#http.close();
      this.#metrics.close();
      this.#tls?.close();
    }
  }

  /**
   * Clients are sent here once the node has been in touch with a majority: whoever restarts servers one after the other waits for that. Later
   * on reads are served without one, too (P6), and only a removal ends it.
   */
  #lookForUse(replica: Replica): void {
    const { hasQuorum, removed } = replica.status();
    this.#isOfUse = (this.#isOfUse || hasQuorum) && !removed;
    if (!this.#isStopping()) this.#grpc.health.set(this.#isOfUse, !this.#options.self.isWitness);
  }

  #ownHttpAddress(): string {
    const { host, httpPort } = this.#options.self;
    return httpPort === 0 ? "" : formatAddress({ host, port: httpPort });
  }

  /** Where a page of this cluster may come from, this node first. */
  #httpAddresses(): readonly string[] {
    const members = this.#node.replica?.view().nodes ?? [];
    const all = [this.#options.self.httpAddress, ...members.map((node) => node.httpAddress)];
    return all.filter((address) => address !== "");
  }

  #isStopping(): boolean {
    return this.#phase === "stopping";
  }

  /** The cluster says where this server is to be reached. Rejects when it can't be there, or must not (P10). */
  async #listenWhereTold(address: string): Promise<string> {
    const { config, self, logger } = this.#options;
    if (self.port !== 0) return self.httpAddress;
    const place = parseAddress(address);
    if (place === undefined) throw new ListenError(`${address} is not host:port`);
    const { host, port } = place;
    if (!isLoopback(host) && this.#tls === undefined && !config.insecure) {
      throw new ListenError(
        `${host} can be reached from other machines, and there are no certificates to encrypt and authenticate the connections with; ` +
          `make them with \`parley certs node ${self.id} --host ${host}\` (they are looked for in ${CERTS_FOLDER}/ beside the configuration, else in the ` +
          "data folder), or accept plain text with `--insecure`",
      );
    }
    const listenHost = await this.#listenAddress(host);
    await this.#listen("gRPC", listenHost, port, () => this.#grpc.listen(listenHost, port));
    this.#listenHost = host;
    const httpPort = defaultHttpPort(port);
    let httpAddress = formatAddress({ host, port: httpPort });
    try {
      await this.#http.listen(listenHost, httpPort);
    } catch (cause) {
      const why = cause instanceof Error ? cause.message : String(cause);
      logger.warn({ http: httpAddress }, `no HTTP: ${why}`);
      httpAddress = "";
    }
    logger.info({ grpc: address, http: httpAddress, dbPath: self.dbPath }, "listening");
    this.#warnOfBrowsers(httpAddress);
    return httpAddress;
  }

  #warnOfBrowsers(httpAddress: string): void {
    const { self, logger } = this.#options;
    const problem = self.isWitness ? undefined : browserProblem(httpAddress);
    if (problem !== undefined) logger.warn({ event: "browsers", http: httpAddress }, problem);
  }

  async #listenAddress(name: string): Promise<string> {
    const address = await listenAddress(name);
    if (address !== name) {
      const message = `${name} leads to loopback on this machine, where others can't reach it: listening on all addresses; choose one with listen_host`;
      this.#options.logger.warn({ event: "listen", host: name, address }, message);
    }
    return address;
  }

  async #listen(what: string, host: string, port: number, listen: () => Promise<unknown>) {
    try {
      await listen();
    } catch (cause) {
      const why = cause instanceof Error ? cause.message : String(cause);
      throw new ListenError(`cannot listen for ${what} on ${host}:${port} (${why})`);
    }
  }

  #readiness(): Readiness {
    // A witness is no place to send clients to.
    const { isWitness } = this.#options.self;
    const ready = this.#phase === "serving" && this.#isOfUse && !isWitness;
    const view = this.#node.replica?.view();
    return {
      ready,
      detail: {
        phase: this.#phase,
        node_id: this.#options.self.id,
        witness: isWitness,
        leader_id: view?.leaderId ?? 0,
        has_quorum: view?.hasQuorum ?? false,
        stale_ms: view?.staleMs ?? 0,
        revision: this.#node.replica?.appliedRevision ?? 0,
        connections: this.#grpc.connectionCount,
      },
    };
  }
}
