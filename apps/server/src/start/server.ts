// `parley server`: one node with its real clock, disks and sockets, in the order of its start.
import { flushCompileCache } from "node:module";
import { setFlagsFromString } from "node:v8";
import type { Replica } from "@parley/chat/service";
import { divergedText, type PeerTransport } from "@parley/cluster";
import { ChatNode } from "@parley/node";
import { systemClock } from "@parley/platform/clock";
import { reasonOf } from "@parley/platform/errors";
import { writePrivately } from "@parley/platform/files";
import { createLogger, type ProcessLogger } from "@parley/platform/logger";
import { createPasswordHasher } from "@parley/platform/password";
import { sha256, systemRandom } from "@parley/platform/random";
import { logStoreAt, preparePlace, SqliteChatStore, WitnessStore } from "@parley/store";
import type { BackupSchedule } from "../backup/schedule.ts";
import { refuseUnfinishedRestore } from "../backup/unfinished-restore.ts";
import { formatAddress, isLoopback, parseAddress } from "../config/addresses.ts";
import { browserProblem } from "../config/browsers.ts";
import { CERTS_FOLDER, defaultHttpPort } from "../config/defaults.ts";
import type { ClusterConfig, ServerNode } from "../config/load.ts";
import { GrpcServer } from "../grpc/grpc-server.ts";
import { HttpServer } from "../http/http-server.ts";
import { MemberOrigins } from "../http/member-origins.ts";
import { SessionSockets } from "../http/session-socket.ts";
import { WebApp } from "../http/web-app.ts";
import { Metrics } from "../metrics/metrics.ts";
import { PeerNetwork } from "../peers/transport.ts";
import { WebPush } from "../push/push.ts";
import { NodeTls } from "../tls/node-tls.ts";
import { connectionsWithinLimit } from "./fd-limit.ts";
import { announceSetup, isProxied, setupTokenFor } from "./first-owner.ts";
import type { ServerFlags } from "./flags.ts";
import { configOf, selfIn } from "./flags.ts";
import {
  addressFromHere,
  ListenError,
  listedPeers,
  listenAddress,
  listenFor,
} from "./listen-address.ts";
import { logRoleChanges } from "./role-log.ts";
import { noteOperatorAddress, operatorTokenHash, type SetupToken } from "./secrets.ts";
import { sharedSettings } from "./shared-settings.ts";
import { watchProcess } from "./shutdown.ts";
import { warnOfRisks } from "./warnings.ts";
import { filesMoved, rejoinCommand, withAdvice } from "./way-back.ts";

export interface ServerOptions {
  readonly config: ClusterConfig;
  readonly self: ServerNode;
  readonly logger: ProcessLogger;
  /** The node cannot go on; called at most once. The process must end. */
  readonly onFatal: (error: unknown) => void;
  /** The node has stopped serving, and has closed its files. Its ports stay open. */
  readonly onDiverged?: () => void;
  /** Wraps the links to peers. */
  readonly around?: ((own: PeerTransport) => PeerTransport) | undefined;
  /** See NodeConfig. */
  readonly isFirstStart?: boolean | undefined;
}

/** Runs until a signal or a fatal error ends the process. Only `parley dev` passes `more`. */
export async function runServer(flags: ServerFlags, more: Partial<ServerOptions> = {}) {
  writePrivately();
  const config = configOf(flags);
  const self = selfIn(config, flags);
  const logger = createLogger(config.logLevel, { node: self.id });
  for (const warning of config.warnings) logger.warn({ event: "configuration" }, warning);
  const watch = watchProcess(logger);
  const onFatal = (error: unknown) => watch.onFatal(withAdvice(error, flags, config, self));
  let server: ParleyServer | undefined;
  watch.stopOnSignals({ stop: async (graceMs) => await server?.stop(graceMs) });
  for (let { isFirstStart } = more; ; isFirstStart = false) {
    const diverged = Promise.withResolvers<void>();
    try {
      const options = { config, self, logger, onFatal, onDiverged: diverged.resolve };
      server = new ParleyServer({ ...options, ...more, isFirstStart });
      await Promise.race([server.start().then(tuneForServing), diverged.promise]);
      await diverged.promise;
      logger.error({ event: "diverged" }, `waiting for \`${rejoinCommand(flags)}\``);
      await filesMoved(self.dbPath);
      await server.stop(0);
    } catch (error) {
      onFatal(error);
      // A signal has cut the start short, and ends the process.
      await new Promise<never>(() => {});
    }
  }
}

function tuneForServing(): void {
  // A process that gets killed would leave no cache for the next start.
  flushCompileCache();
  // V8 would take the newest entries and events for long-lived, and need full collections for
  // them. Not set earlier, because cached code is valid only for the flags it was made with.
  setFlagsFromString("--no-allocation-site-pretenuring");
}

export class ParleyServer {
  readonly #options: ServerOptions;
  readonly #node: ChatNode;
  readonly #tls: NodeTls | undefined;
  readonly #setupToken: SetupToken | undefined;
  readonly #grpc: GrpcServer;
  readonly #http: HttpServer;
  #phase: "starting" | "serving" | "stopping" = "starting";
  #backups: BackupSchedule | undefined;
  #push: WebPush | undefined;
  /** Empty until a joining server learns its address. */
  #listenHost: string;
  #ports: Pick<ServerNode, "port" | "httpPort">;
  /** See ListenAddress. */
  #isHeldBack = false;

  /** Throws a CertificateError or a SecretError for unusable files. */
  constructor(options: ServerOptions) {
    const { config, self, logger } = options;
    this.#options = options;
    const owner = { nodeId: self.id, host: self.host };
    const tls = config.tls && new NodeTls(config.tls.filesOf(self.id), owner, logger);
    this.#tls = tls;
    preparePlace(self.dbPath);
    refuseUnfinishedRestore(self.dbPath);
    this.#setupToken = setupTokenFor(config, self);
    const transport = new PeerNetwork(config.insecure ? undefined : { tls, logger });
    const metrics = new Metrics({
      dbPath: self.dbPath,
      node: () => this.#node.metrics(),
      condition: () => this.#node.condition,
      isReady: () => this.#waitingFor === undefined,
      connections: () => this.#grpc.connectionCount,
      httpConnections: () => this.#http.connectionCount,
      backups: () => this.#backups,
      pushes: () => this.#push?.counts,
      certificateExpiresAtMs: () => tls?.material.expiresAtMs,
    });
    this.#listenHost = self.listenHost;
    this.#ports = self;
    this.#node = this.#createNode(options.around?.(transport) ?? transport, metrics);
    const isAway = () => this.#phase === "starting" || this.#node.condition.diverged !== undefined;
    const services = () => (isAway() ? undefined : this.#node.services);
    const whyAway = () => {
      const { diverged } = this.#node.condition;
      return diverged && `n${self.id}: ${divergedText(diverged)}.`;
    };
    const connectionsMax = connectionsWithinLimit(config.connectionsMax);
    if (connectionsMax < config.connectionsMax) {
      const message = `the open file limit allows ${connectionsMax} connections on each port`;
      logger.info({ connectionsMax }, message);
    }
    const shared = { proxies: config.proxies, connectionsMax, logger, tls };
    this.#grpc = new GrpcServer({ ...shared, services, whyAway, transport, clock: systemClock });
    const origins = new MemberOrigins({
      httpAddresses: () => this.#httpAddresses(),
      ownAddress: () =>
        self.httpPort === 0 ? "" : formatAddress({ ...self, port: self.httpPort }),
      isSecure: tls !== undefined,
    });
    this.#http = new HttpServer({
      ...shared,
      readiness: () => this.#readiness(),
      metrics,
      metricsFor: config.metricsFor,
      origins,
      sessions: new SessionSockets(services),
      webApp: self.isWitness ? undefined : WebApp.load(),
    });
  }

  #createNode(transport: PeerTransport, { onSync }: Metrics): ChatNode {
    const { config, self, logger, isFirstStart, onFatal } = this.#options;
    const logStore = logStoreAt(self.dbPath, onSync);
    const store = self.isWitness
      ? new WitnessStore(logStore)
      : new SqliteChatStore({ dbPath: self.dbPath, owner: logStore });
    if (config.push && !self.isWitness) {
      this.#push = new WebPush({ config: config.push, nodeId: self.id, store, logger });
    }
    const isOpen = () => !isLoopback(this.#listenHost) || isProxied(self);
    return new ChatNode(
      {
        nodeId: self.id,
        nodes: config.nodes,
        join: config.join,
        isFirstStart,
        isWitness: self.isWitness,
        priority: self.priority,
        tuning: config.tuning,
        settings: sharedSettings(config, self),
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
        chatStore: store,
        push: this.#push,
        transport,
        hasher: createPasswordHasher(),
        sha256,
        logger,
        listen: (address) => this.#listenWhereTold(address),
        onDiverged: () => this.#onDiverged(),
        onFatal,
      },
    );
  }

  /** Resolves when the node belongs to its cluster and serves. */
  async start(): Promise<void> {
    const { config, self, logger } = this.#options;
    // The port comes first, so a second process stops here before it opens the files. A joining
    // server learns its port later, and relies on the file lock.
    if (self.port !== 0) {
      const host = await this.#listenAddress(self.listenHost);
      await this.#listenAt(host);
      if (isLoopback(self.host)) {
        noteOperatorAddress(self, { host: await addressFromHere(host), port: self.port });
      }
      const tls = this.#tls !== undefined;
      const fields = { grpc: self.address, http: self.httpAddress, dbPath: self.dbPath, tls };
      logger.info(fields, "listening");
      this.#warnOfBrowsers(self.httpAddress);
    } else {
      const { join } = config;
      logger.info({ join, dbPath: self.dbPath }, `asking ${join.join(", ")} where to listen`);
    }
    warnOfRisks(config, self, logger);
    this.#tls?.watch();
    // Loaded first, so that the libraries don't hold up a running node.
    const backups = config.backup && (await import("../backup/schedule.ts"));
    await this.#node.start();
    if (this.#phase === "stopping") return;
    this.#phase = "serving";
    const replica = this.#node.replica;
    if (replica !== undefined) {
      logRoleChanges(replica, self.id, logger);
      replica.onViewChanged(() => this.#updateHealth());
      this.#updateHealth();
      if (this.#isHeldBack) this.#openUpForPeers(replica);
    }
    const source = this.#node.backupSource;
    if (backups && config.backup && source) {
      this.#backups = new backups.BackupSchedule(config.backup, source, logger, self);
    }
    this.#push?.start(this.#node);
    announceSetup(this.#node, this.#setupToken, this.#options);
    logger.info({ event: "serving", witness: self.isWitness }, "serving");
  }

  /** Hands leadership over, drains, flushes, closes; at most a little more than `graceMs`. */
  async stop(graceMs: number): Promise<void> {
    if (this.#phase === "stopping") return;
    this.#phase = "stopping";
    this.#grpc.health.set(false);
    this.#push?.stop();
    this.#options.logger.info({ event: "stopping" }, "stopping");
    try {
      await Promise.all([this.#backups?.stop(graceMs), this.#node.stop({ graceMs })]);
    } finally {
      this.#grpc.close();
      this.#http.close();
      this.#tls?.close();
    }
  }

  /** What keeps the node from being a full member that new clients can use. */
  get #waitingFor(): string | undefined {
    if (this.#phase === "stopping") return "nothing: it is stopping";
    if (this.#tls?.lapse !== undefined) return "a valid certificate";
    const { waitingFor } = this.#node.condition;
    return waitingFor ?? (this.#phase === "starting" ? "its start" : undefined);
  }

  #updateHealth(): void {
    this.#grpc.health.set(this.#waitingFor === undefined, !this.#options.self.isWitness);
  }

  #onDiverged(): void {
    this.#updateHealth();
    this.#push?.stop();
    void this.#backups?.stop(0);
    this.#backups = undefined;
    this.#options.onDiverged?.();
  }

  /** Where a page of this cluster may come from, this node first. */
  #httpAddresses(): readonly string[] {
    const members = this.#node.replica?.view().nodes ?? [];
    const all = [this.#options.self.httpAddress, ...members.map((node) => node.httpAddress)];
    return all.filter((address) => address !== "");
  }

  /** Listens at the address that the cluster gave. Rejects if it can't, or must not (P10). */
  async #listenWhereTold(address: string): Promise<string> {
    const { config, self, logger } = this.#options;
    if (self.port !== 0) return self.httpAddress;
    const place = parseAddress(address);
    if (place === undefined) throw new ListenError(`${address} is not host:port`);
    const { host, port } = place;
    if (!isLoopback(host) && this.#tls === undefined && !config.insecure) {
      throw new ListenError(
        `${host} can be reached from other machines, but there are no TLS certificates; ` +
          `create them with \`parley certs node ${self.id} --host ${host}\` (Parley looks in ${CERTS_FOLDER}/ beside the configuration, then in the ` +
          "data folder), or accept plain text with `--insecure`",
      );
    }
    const listenHost = await this.#listenAddress(host);
    await listenFor("gRPC", this.#grpc, { host: listenHost, port });
    this.#listenHost = host;
    const httpPort = defaultHttpPort(port);
    let httpAddress = formatAddress({ host, port: httpPort });
    try {
      await this.#http.listen(listenHost, httpPort);
    } catch (cause) {
      logger.warn({ http: httpAddress }, `no HTTP: ${reasonOf(cause)}`);
      httpAddress = "";
    }
    this.#ports = { port, httpPort: httpAddress === "" ? 0 : httpPort };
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
    const { config, logger } = this.#options;
    const found = await listenAddress(name, { ...config, peers: listedPeers(config) });
    const { address, warning, isHeldBack = false } = found;
    if (warning !== undefined) logger.warn({ event: "listen", host: name, address }, warning);
    this.#isHeldBack = isHeldBack;
    return address;
  }

  /** Servers that were added later are in no configuration, and may be on other machines. */
  #openUpForPeers(replica: Replica): void {
    const { logger, onFatal } = this.#options;
    let known = "";
    const look = async () => {
      const peers = replica.status().members.map(({ address }) => address);
      if (!this.#isHeldBack || peers.join() === known) return;
      known = peers.join();
      const host = this.#listenHost;
      const { address, warning, isHeldBack } = await listenAddress(host, { insecure: true, peers });
      if (isHeldBack || !warning || !this.#isHeldBack || this.#phase === "stopping") return;
      this.#isHeldBack = false;
      logger.warn({ event: "listen", host, address }, warning);
      await this.#listenAt(address);
    };
    replica.onViewChanged(() => void look().catch(onFatal));
    look().catch(onFatal);
  }

  async #listenAt(host: string): Promise<void> {
    const { port, httpPort } = this.#ports;
    await listenFor("gRPC", this.#grpc, { host, port });
    if (httpPort !== 0) await listenFor("HTTP", this.#http, { host, port: httpPort });
  }

  #readiness() {
    // A witness is no place to send clients to.
    const { isWitness } = this.#options.self;
    const waitingFor = this.#waitingFor;
    const view = this.#node.condition.diverged ? undefined : this.#node.replica?.view();
    return {
      ready: waitingFor === undefined && !isWitness,
      detail: {
        phase: this.#phase,
        node_id: this.#options.self.id,
        witness: isWitness,
        leader_id: view?.leaderId ?? 0,
        has_quorum: view?.hasQuorum ?? false,
        stale_ms: view?.staleMs ?? 0,
        revision: this.#node.replica?.appliedRevision ?? 0,
        connections: this.#grpc.connectionCount,
        waiting_for: waitingFor ?? "",
      },
    };
  }
}
