// Frames over the gRPC stream `parley.v1.Chat.Session`, with grpc-js. Frames are encoded by the
// client itself, so the method is defined anew with bytes on both sides.
import { isIP } from "node:net";
import { checkServerIdentity } from "node:tls";
import * as grpc from "@grpc/grpc-js";
import { LIMITS } from "@parley/protocol";
import { ChatService } from "@parley/protocol/services";
import type { LinkEnd, Transport, TransportEvents, TransportLink } from "./ports.ts";

/** PEM texts. */
export interface TlsOptions {
  /** The authority that vouches for the nodes' certificates. */
  readonly ca: string | Uint8Array;
  /** A certificate of the client's own and its key, if nodes ask for one. */
  readonly cert?: string | Uint8Array | undefined;
  readonly key?: string | Uint8Array | undefined;
  /** The name in the nodes' certificates, when it is not the host that is dialled. */
  readonly serverName?: string | undefined;
}

export interface GrpcTransportOptions {
  /** Left out: plain text, which nodes accept on loopback or when told to be insecure (P10). */
  readonly tls?: TlsOptions | undefined;
}

/** How every channel to a node is made: to that node itself, on a connection of its own, with no retries but those of who uses it. */
export const DIRECT_CHANNEL = {
  // A proxy is for what lies outside; grpc-js would take it even to this very machine.
  "grpc.enable_http_proxy": 0,
  "grpc.enable_channelz": 0,
  "grpc.enable_retries": 0,
  // One that was dialled anew is not held up by the backoff that an earlier one ran into.
  "grpc.use_local_subchannel_pool": 1,
  // Names and addresses alike are resolved here and now, without a lookup of service configurations.
  "grpc.service_config_disable_resolution": 1,
  // What a node may send before it hears that it was read: 20 MB/s at 50 ms, where HTTP/2's own 64 KiB would be 1.3.
  "grpc-node.flow_control_window": 1024 * 1024,
} as const satisfies grpc.ChannelOptions;

/** What a channel to one host needs. */
export interface ChannelSecurity {
  readonly credentials: grpc.ChannelCredentials;
  readonly options: grpc.ChannelOptions;
}

/** Sent as the name in place of an IP address, which TLS does not allow there (RFC 6066, 3). */
const NO_NAME = "address.invalid";

/** `tls` left out: plain text. Throws when the PEM texts cannot be read. */
export function channelSecurity(host: string, tls: TlsOptions | undefined): ChannelSecurity {
  if (tls === undefined) {
    return { credentials: grpc.credentials.createInsecure(), options: DIRECT_CHANNEL };
  }
  const name = tls.serverName ?? host;
  const pem = (text: string | Uint8Array | undefined) =>
    text === undefined ? null : Buffer.from(text);
  const credentials = grpc.credentials.createSsl(pem(tls.ca), pem(tls.key), pem(tls.cert), {
    // The certificate must be for the host that is dialled, whatever name is sent.
    checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
  });
  const options = {
    ...DIRECT_CHANNEL,
    "grpc.ssl_target_name_override": isIP(name) === 0 ? name : NO_NAME,
  };
  return { credentials, options };
}

/** Of `host:port` or `[v6]:port`. */
export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":")).replace(/^\[|\]$/g, "");
}

/**
 * Closes a client, and its connection. A channel that is closed while it connects leaves its socket open for minutes, and one
 * that is closed while it tells of its state connects again (grpc-js 1.14). So it is closed once it is connected, or can't be,
 * and has said so.
 */
export function closeClient(client: grpc.Client): void {
  const channel = client.getChannel();
  const state = channel.getConnectivityState(false);
  // One that has lost its connection is idle, and stays so.
  if (state !== grpc.connectivityState.CONNECTING) setImmediate(() => client.close());
  else channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, () => closeClient(client));
}

const asIs = (bytes: Uint8Array): Buffer =>
  Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

const SESSION_OPTIONS: grpc.ChannelOptions = {
  "grpc.max_receive_message_length": LIMITS.serverFrameBytesMax,
  "grpc.max_send_message_length": LIMITS.clientFrameBytesMax,
  "grpc.keepalive_time_ms": 20_000,
  "grpc.keepalive_timeout_ms": 5_000,
};

const HOSTS_MAX = 64;

/** A transport whose addresses are the nodes' gRPC addresses, `host:port`. */
export function grpcTransport(options: GrpcTransportOptions = {}): Transport {
  // Reading certificates takes longer than dialling; hosts are as few as the nodes.
  const securities = new Map<string, ChannelSecurity>();
  const securityOf = (host: string): ChannelSecurity => {
    const known = securities.get(host);
    if (known !== undefined) return known;
    if (securities.size >= HOSTS_MAX) securities.clear();
    const made = channelSecurity(host, options.tls);
    securities.set(host, made);
    return made;
  };
  return {
    addressOf: (node) => (node.address === "" ? undefined : node.address),
    dial: (address, events) => new GrpcLink(address, securityOf(hostOf(address)), events),
  };
}

class GrpcLink implements TransportLink {
  readonly #client: grpc.Client;
  readonly #stream: grpc.ClientDuplexStream<Uint8Array, Uint8Array>;
  readonly #events: TransportEvents;
  #ended = false;

  constructor(address: string, security: ChannelSecurity, events: TransportEvents) {
    this.#events = events;
    const options = { ...SESSION_OPTIONS, ...security.options };
    this.#client = new grpc.Client(address, security.credentials, options);
    this.#stream = this.#client.makeBidiStreamRequest(
      ChatService.session.path,
      asIs,
      (bytes: Buffer): Uint8Array => bytes,
      new grpc.Metadata(),
      {},
    );
    this.#stream.on("data", (frame: Uint8Array) => {
      if (!this.#ended) this.#events.onFrame(frame);
    });
    // The status comes with the error; a stream that ends well has only `end`.
    this.#stream.on("error", (error: Partial<grpc.ServiceError>) => {
      this.#end(endOf(error), detailOf(error));
    });
    this.#stream.on("end", () => this.#end("closed", "the node ended the session"));
    const deadlineNever = Number.POSITIVE_INFINITY;
    this.#client.waitForReady(deadlineNever, (error) => {
      if (error === undefined && !this.#ended) this.#events.onOpen();
    });
  }

  send(frame: Uint8Array): void {
    if (!this.#ended) this.#stream.write(frame);
  }

  close(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#stream.cancel();
    closeClient(this.#client);
  }

  #end(end: LinkEnd, detail: string): void {
    if (this.#ended) return;
    this.#ended = true;
    closeClient(this.#client);
    this.#events.onEnd(end, detail);
  }
}

/** What Node and OpenSSL say of a certificate, taken out of the transport's own sentence. */
const DISTRUST = /Last error: (?:Error(?: \[\w+\])?: )?(.*certificate.*)\. Resolution note/;

function detailOf(error: Partial<grpc.ServiceError>): string {
  const details = error.details ?? error.message ?? "";
  const why = DISTRUST.exec(details)?.[1];
  return why === undefined ? details : `the node's certificate is not trusted: ${why}`;
}

function endOf(error: Partial<grpc.ServiceError>): LinkEnd {
  switch (error.code) {
    case grpc.status.UNAUTHENTICATED:
      return "unauthenticated";
    case grpc.status.DEADLINE_EXCEEDED:
      return "timeout";
    case grpc.status.UNAVAILABLE:
      return "refused";
    case grpc.status.RESOURCE_EXHAUSTED:
    case grpc.status.INTERNAL:
      return "malformed";
    default:
      return "closed";
  }
}

/** The name of `grpcTransport` in 0.1.0. */
export const grpcCarrier = grpcTransport;

/** The name of `GrpcTransportOptions` in 0.1.0. */
export type GrpcCarrierOptions = GrpcTransportOptions;
