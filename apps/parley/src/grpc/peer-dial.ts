// One outgoing link to a peer by gRPC: a fresh channel, one stream, no retry of its own.
import {
  type ChannelCredentials,
  type ClientDuplexStream,
  credentials,
  Client as GrpcClient,
  type StatusObject,
  status,
} from "@grpc/grpc-js";
import { closeClient, DIRECT_CHANNEL } from "@parley/client/grpc";
import type { LinkEnd, OutgoingLink, OutgoingLinkEvents } from "@parley/cluster";
import { LIMITS } from "@parley/protocol";
import { RaftService } from "@parley/protocol/services";
import { handshake, inspectNode, nodeMismatch } from "../tls/inspect.ts";
import type { NodeTls } from "../tls/node-tls.ts";
import { StreamOutbox } from "./outbox.ts";
import type { DialledPeer, PeerProblems } from "./peer-problems.ts";
import { probe } from "./probe.ts";
import { rawService } from "./raw-service.ts";
import { isOwnSocket } from "./socket-owner.ts";

/** Frames that wait for the network at the most; what goes over is refused (P11). */
export const LINK_BACKLOG_BYTES_MAX = 8 * 1024 * 1024;
/** Room for the length and tag around a frame. */
const MESSAGE_SLACK_BYTES = 1024;
const PROBE_TIMEOUT_MS = 500;

/** Sent as the name, because an address may not be (RFC 6066, 3), and peers are not known by their hosts. */
export const PEER_NAME = "peer.invalid";

const CHANNEL_OPTIONS = {
  // With a fresh connection: its state says what is true now, not before.
  ...DIRECT_CHANNEL,
  "grpc.ssl_target_name_override": PEER_NAME,
  "grpc.keepalive_time_ms": 5_000,
  "grpc.keepalive_timeout_ms": 5_000,
  "grpc.max_receive_message_length": LIMITS.peerFrameBytesMax + MESSAGE_SLACK_BYTES,
  "grpc.max_send_message_length": LIMITS.peerFrameBytesMax + MESSAGE_SLACK_BYTES,
} as const;

const methods = rawService(RaftService);

/** The streams of parley.v1.Raft. */
export type RaftStream = "peer" | "installCopy";

function methodOf(stream: RaftStream) {
  const method = methods[stream];
  if (method === undefined) throw new Error(`parley.v1.Raft has no ${stream}`);
  return method;
}

/** How peers are told from strangers. */
export interface PeerSecurity {
  /** By their certificates. Undefined: all run on this machine, as one user. */
  readonly tls: NodeTls | undefined;
  readonly problems: PeerProblems;
}

export const NOT_OUR_USER =
  "another user's program is there: run all nodes of this machine as one user, give them certificates (`parley certs`), or accept it with `insecure: true`";

/** With TLS `nodeId` must answer, and nobody else. Without `security` anybody may. */
export interface DialTarget extends DialledPeer {
  readonly security?: PeerSecurity | undefined;
}

function credentialsFor({ nodeId, security }: DialTarget): ChannelCredentials {
  if (security?.tls === undefined) return credentials.createInsecure();
  const { material, dialContext } = security.tls;
  return credentials.createFromSecureContext(dialContext, {
    // A node is known by the id in its certificate, and keeps it when it moves to another host.
    checkServerIdentity: (_, certificate) =>
      nodeMismatch(certificate, material.own.cluster, nodeId),
  });
}

/** Why a link did not come about. `detail`: left out = what gRPC says. */
interface Failure {
  readonly why: LinkEnd;
  readonly detail?: string;
}

class DialledLink implements OutgoingLink {
  readonly #target: DialTarget;
  readonly #events: OutgoingLinkEvents;
  readonly #client: GrpcClient;
  readonly #stream: ClientDuplexStream<Uint8Array, Uint8Array>;
  readonly #outbox: StreamOutbox;
  #state: "dialing" | "open" | "ended" = "dialing";
  #refusedSend = false;

  constructor(target: DialTarget, stream: RaftStream, events: OutgoingLinkEvents) {
    this.#target = target;
    this.#events = events;
    this.#client = new GrpcClient(target.address, credentialsFor(target), CHANNEL_OPTIONS);
    const method = methodOf(stream);
    this.#stream = this.#client.makeBidiStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
    );
    this.#outbox = new StreamOutbox(this.#stream, () => this.#onTaken());
    this.#stream.once("metadata", () => void this.#onOpen());
    this.#stream.on("data", (frame: Uint8Array) => {
      if (this.#state !== "ended") this.#events.onFrame(frame);
    });
    // The status says all that the error does, and always comes.
    this.#stream.on("error", () => {});
    this.#stream.once("status", (end: StatusObject) => void this.#onStatus(end));
  }

  send(frame: Uint8Array): boolean {
    if (this.#state === "ended") return false;
    const backlog = this.#outbox.backlogBytes;
    if (backlog > 0 && backlog + frame.length > LINK_BACKLOG_BYTES_MAX) {
      this.#refusedSend = true;
      return false;
    }
    this.#outbox.write(frame);
    return true;
  }

  close(): void {
    if (this.#state === "ended") return;
    this.#state = "ended";
    this.#release();
  }

  #release(): void {
    this.#outbox.discard();
    this.#stream.cancel();
    closeClient(this.#client);
  }

  async #onOpen(): Promise<void> {
    const { security, address } = this.#target;
    const knowsUsers = security !== undefined && security.tls === undefined;
    const isStranger = knowsUsers && !(await isOwnSocket(this.#stream.getPeer()));
    if (this.#state !== "dialing") return;
    if (isStranger) {
      security.problems.tell(this.#target, NOT_OUR_USER);
      this.close();
      this.#events.onEnd("rejected", NOT_OUR_USER);
      return;
    }
    this.#state = "open";
    security?.problems.forget(address);
    this.#events.onOpen();
  }

  #onTaken(): void {
    if (!this.#refusedSend || this.#outbox.backlogBytes > LINK_BACKLOG_BYTES_MAX / 2) return;
    this.#refusedSend = false;
    if (this.#state !== "ended") this.#events.onDrain();
  }

  async #onStatus(end: StatusObject): Promise<void> {
    if (this.#state === "ended") return;
    const wasOpen = this.#state === "open";
    const { why, detail = end.details }: Failure = wasOpen
      ? { why: "closed" }
      : await this.#whyNotOpened(end);
    // Closed by its owner while the probe was under way.
    if (this.#isEnded()) return;
    this.#state = "ended";
    this.#release();
    this.#events.onEnd(why, detail);
  }

  #isEnded(): boolean {
    return this.#state === "ended";
  }

  async #whyNotOpened(end: StatusObject): Promise<Failure> {
    const { address, security } = this.#target;
    if (end.code === status.DEADLINE_EXCEEDED) return { why: "timeout" };
    if (end.code !== status.UNAVAILABLE) {
      security?.problems.tell(this.#target, end.details);
      return { why: "rejected" };
    }
    const why = await probe(address, PROBE_TIMEOUT_MS);
    if (why !== "closed") return { why };
    // Something listens there and no stream came about: perhaps it is not who it should be.
    const problem =
      security?.tls === undefined
        ? await speaksTls(address)
        : await inspectNode(this.#target, security.tls, PROBE_TIMEOUT_MS);
    if (problem === undefined) return { why };
    security?.problems.tell(this.#target, problem);
    return { why: "rejected", detail: problem };
  }
}

/** What keeps a node without certificates from one that has them; undefined = it has none either. */
function speaksTls(address: string): Promise<string | undefined> {
  return handshake(address, {}, PROBE_TIMEOUT_MS, ({ kind }) =>
    kind === "done" ? "it speaks TLS, and this node has no certificates" : undefined,
  );
}

/** Dials once. `onEnd` is called once, unless the caller closes the link itself. */
export function dialPeer(
  target: DialTarget,
  stream: RaftStream,
  events: OutgoingLinkEvents,
): OutgoingLink {
  return new DialledLink(target, stream, events);
}
