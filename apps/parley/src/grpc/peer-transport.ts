// Links to and from peers: sockets of their own, or calls of Raft.Peer where one end knows only
// those. Copies of the chat file are calls of Raft.InstallCopy.
import type { Socket } from "node:net";
import { Metadata, type ServerDuplexStream } from "@grpc/grpc-js";
import type { CallerCertificate } from "@parley/chat/server";
import type {
  Attempt,
  IncomingLink,
  IncomingLinkEvents,
  Logger,
  OutgoingLink,
  OutgoingLinkEvents,
  PeerTransport,
} from "@parley/cluster";
import { ParleyError } from "@parley/protocol";
import type { NodeTls } from "../tls/node-tls.ts";
import { whenGone } from "./calls.ts";
import { type Gate, peerOf } from "./gate.ts";
import { StreamOutbox } from "./outbox.ts";
import { dialPeer, NOT_OUR_USER, type PeerSecurity, type RaftStream } from "./peer-dial.ts";
import { PeerProblems } from "./peer-problems.ts";
import { PeerDialler, PeerSocket } from "./peer-socket.ts";
import { PEER_ACCEPTED } from "./preface.ts";
import { knock } from "./probe.ts";
import { toStatusError } from "./status.ts";

/** The answering direction carries a hello and a refusal, nothing else. */
const ANSWER_BACKLOG_BYTES_MAX = 1024 * 1024;
/** Streams at once: the node itself keeps 256, and ends the oldest that has not greeted for a new one. */
const INCOMING_LINKS_MAX = 1_024;
const RETRY_AFTER_MS = 100;

export type PeerCall = ServerDuplexStream<Uint8Array, Uint8Array>;

/** What is known of who calls. */
type Callers = Pick<Gate, "certificateOf" | "isOwn">;

/** The node that may speak here by its certificate; a refusal for anybody else. */
function certifiedId(certificate: CallerCertificate): number | ParleyError {
  const refuse = (why: string) =>
    new ParleyError("CERTIFICATE_REFUSED", `this node takes peers of its own cluster only: ${why}`);
  switch (certificate.kind) {
    case "none":
      return refuse("there was no certificate");
    case "refused":
      return refuse(certificate.why);
    case "trusted": {
      if (certificate.role === "node") return Number(certificate.name);
      return refuse(`the certificate names ${certificate.role} ${certificate.name}, not a node`);
    }
  }
}

export class GrpcPeerTransport implements PeerTransport {
  readonly #security: PeerSecurity | undefined;
  readonly #accept = new Map<RaftStream, (link: IncomingLink) => IncomingLinkEvents>();
  readonly #dialler = new PeerDialler();
  #incoming = 0;

  /** `security` left out: anybody who reaches this node may be a peer. */
  constructor(security?: { readonly tls: NodeTls | undefined; readonly logger: Logger }) {
    if (security === undefined) return;
    const { tls, logger } = security;
    this.#security = { tls, problems: new PeerProblems(logger) };
  }

  /** The node that may speak here, where a certificate says which; a refusal for anybody who may not. */
  async #callerOf(peer: string, callers?: Callers): Promise<number | undefined | ParleyError> {
    const certificate = callers?.certificateOf(peer);
    if (certificate !== undefined) return certifiedId(certificate);
    if (this.#security === undefined || (await callers?.isOwn(peer))) return undefined;
    this.#security.problems.tell({ address: "a caller", nodeId: 0 }, NOT_OUR_USER);
    return new ParleyError("CERTIFICATE_REFUSED", NOT_OUR_USER);
  }

  knock(address: string, onAnswer: () => void): Attempt {
    return knock(address, onAnswer);
  }

  dial(address: string, events: OutgoingLinkEvents, nodeId = 0): OutgoingLink {
    return this.#dialler.dial({ address, nodeId, security: this.#security }, events);
  }

  listen(accept: (link: IncomingLink) => IncomingLinkEvents): void {
    this.#accept.set("peer", accept);
  }

  dialCopy(address: string, events: OutgoingLinkEvents, nodeId = 0): OutgoingLink {
    return dialPeer({ address, nodeId, security: this.#security }, "installCopy", events);
  }

  listenForCopies(accept: (link: IncomingLink) => IncomingLinkEvents): void {
    this.#accept.set("installCopy", accept);
  }

  /** A connection that began with PEER_PREFACE. A refused caller hears why by gRPC. */
  async onSocket(socket: Socket, callers: Callers): Promise<void> {
    const remote = peerOf(socket);
    const certifiedId = await this.#callerOf(remote, callers);
    if (certifiedId instanceof ParleyError || socket.destroyed) {
      socket.destroy();
      return;
    }
    socket.write(PEER_ACCEPTED);
    const link = new PeerSocket(socket, {
      onFrame: (frame) => events?.onFrame(frame),
      onEnd: () => events?.onEnd(),
      onDrain: () => {},
    });
    const events = this.#accept.get("peer")?.({
      remote,
      certifiedId,
      send: (frame) => socket.writableLength < ANSWER_BACKLOG_BYTES_MAX && link.send(frame),
      close: () => link.close(),
    });
    if (events === undefined) link.close();
  }

  /** Handler of Raft.Peer and Raft.InstallCopy. */
  async onCall(call: PeerCall, stream: RaftStream, callers?: Callers): Promise<void> {
    call.on("error", () => {});
    const id = await this.#callerOf(call.getPeer(), callers);
    if (id instanceof ParleyError) {
      call.emit("error", toStatusError(id));
      return;
    }
    const accept = this.#accept.get(stream);
    if (accept === undefined || this.#incoming >= INCOMING_LINKS_MAX) {
      const reason = accept === undefined ? "NOT_READY" : "OVERLOADED";
      const error = new ParleyError(reason, "this node takes no link now", {
        retryAfterMs: RETRY_AFTER_MS,
      });
      call.emit("error", toStatusError(error));
      return;
    }
    this.#incoming += 1;
    const outbox = new StreamOutbox(call);
    let ended = false;
    const end = () => {
      if (ended) return;
      ended = true;
      this.#incoming -= 1;
      outbox.discard();
      events.onEnd();
    };
    // Tells the dialler that the stream stands, before anything is said on it.
    call.sendMetadata(new Metadata());
    const events = accept({
      remote: call.getPeer(),
      certifiedId: id,
      send: (frame) => {
        if (ended || outbox.backlogBytes + frame.length > ANSWER_BACKLOG_BYTES_MAX) return false;
        outbox.write(frame);
        return true;
      },
      close: () => {
        if (!ended) call.end();
      },
    });
    call.on("data", (frame: Uint8Array) => {
      if (!ended) events.onFrame(frame);
    });
    call.once("end", () => {
      end();
      call.end();
    });
    whenGone(call, end);
    call.once("close", end);
  }
}
