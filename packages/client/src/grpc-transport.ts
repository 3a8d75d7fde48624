// Frames over the gRPC stream `parley.v1.Chat.Session`. They pass through grpc-js as raw bytes.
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

/** Options for a direct, unshared connection to a node, with no retries by gRPC. */
export const DIRECT_CHANNEL = {
  // grpc-js would use a proxy even for loopback.
  "grpc.enable_http_proxy": 0,
  "grpc.enable_channelz": 0,
  "grpc.enable_retries": 0,
  // A new channel must not inherit an earlier one's backoff.
  "grpc.use_local_subchannel_pool": 1,
  // Saves a DNS lookup.
  "grpc.service_config_disable_resolution": 1,
  // Allows 20 MB/s at a 50 ms round trip. HTTP/2's default of 64 KiB allows 1.3.
  "grpc-node.flow_control_window": 1024 * 1024,
} as const satisfies grpc.ChannelOptions;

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
 * Closes a client once it has stopped connecting. In grpc-js 1.14, closing a connecting channel
 * leaves its socket open for minutes, and closing inside a state callback makes it reconnect.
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
    dial: (address, events) => dial(address, securityOf(hostOf(address)), events),
  };
}

function dial(address: string, security: ChannelSecurity, events: TransportEvents): TransportLink {
  const options = { ...SESSION_OPTIONS, ...security.options };
  const client = new grpc.Client(address, security.credentials, options);
  const { path } = ChatService.session;
  const stream = client.makeBidiStreamRequest(path, asIs, asIs, new grpc.Metadata(), {});
  let isOpen = true;
  const end = (kind: LinkEnd, detail: string) => {
    if (!isOpen) return;
    isOpen = false;
    closeClient(client);
    events.onEnd(kind, detail);
  };
  stream.on("data", (frame: Uint8Array) => {
    if (isOpen) events.onFrame(frame);
  });
  stream.on("error", (error: grpc.ServiceError) => {
    end(LINK_ENDS[error.code] ?? "closed", detailOf(error));
  });
  stream.on("end", () => end("closed", "the node ended the session"));
  client.waitForReady(Number.POSITIVE_INFINITY, (error) => {
    if (error === undefined && isOpen) events.onOpen();
  });
  return {
    send(frame) {
      if (isOpen) stream.write(frame);
    },
    close() {
      if (!isOpen) return;
      isOpen = false;
      stream.cancel();
      closeClient(client);
    },
  };
}

/** Extracts the certificate error from the message of grpc-js. */
const DISTRUST = /Last error: (?:Error(?: \[\w+\])?: )?(.*certificate.*)\. Resolution note/;

function detailOf(error: Partial<grpc.ServiceError>): string {
  const details = error.details ?? error.message ?? "";
  const why = DISTRUST.exec(details)?.[1];
  return why === undefined ? details : `the node's certificate is not trusted: ${why}`;
}

const LINK_ENDS: Partial<Record<grpc.status, LinkEnd>> = {
  [grpc.status.UNAUTHENTICATED]: "unauthenticated",
  [grpc.status.DEADLINE_EXCEEDED]: "timeout",
  [grpc.status.UNAVAILABLE]: "refused",
  [grpc.status.RESOURCE_EXHAUSTED]: "malformed",
  [grpc.status.INTERNAL]: "malformed",
};

/** The name of `grpcTransport` in 0.1.0. */
export const grpcCarrier = grpcTransport;

/** The name of `GrpcTransportOptions` in 0.1.0. */
export type GrpcCarrierOptions = GrpcTransportOptions;
