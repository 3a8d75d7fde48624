// What the parts of the service share: the ports that they work with and who is asking.
import type { NodeTuning } from "./config.ts";
import type { FanOutLimits } from "./fan-out.ts";
import type { Patience } from "./freshness.ts";
import type { CallerCertificate, ChatReads, NodePorts } from "./ports.ts";
import type { Replica } from "./replica.ts";

export interface ServiceParts
  extends Pick<NodePorts, "clock" | "random" | "hasher" | "push" | "sha256" | "logger"> {
  readonly replica: Replica;
  readonly chatStore: ChatReads;
  readonly tuning: NodeTuning;
  readonly nodeId: number;
  /** SHA-256 of the setup token; missing or empty = none is needed. */
  readonly setupTokenHash?: Uint8Array | undefined;
  /** Other machines can reach the instance, so registering needs an invite by default (P10). */
  readonly inviteOnlyByDefault?: boolean | undefined;
  /** This node has no chat: it refuses every client. */
  readonly isWitness?: boolean;
  /** For tests that want small pages and a short memory; the defaults are for servers. */
  readonly fanOutLimits?: FanOutLimits;
}

/** A unary call, as a transport hands it over. */
export interface CallContext extends Patience {
  /** The bearer token; empty = none. */
  readonly token: string;
  /** Address of the caller, for the throttle of logins. */
  readonly remote: string;
  /** Left out where connections carry none. */
  readonly certificate?: CallerCertificate | undefined;
  /** The connection comes from this machine. */
  readonly isLocal?: boolean | undefined;
}

/** Whose token it is. */
export interface Identity {
  readonly accountId: number;
  /** The id of the sign-in. Commands in released logs give it this name. */
  readonly sessionId: number;
  /** The token expires when the chat has this age, unless it was prolonged since. */
  readonly expiresAtMs: number;
}

/** Who asks for an operation, and for how long they wait. */
export interface Caller extends Patience {
  readonly identity: Identity | undefined;
  readonly remote: string;
  /** Told when a Register or Login succeeded, before its response is returned. */
  readonly onSignIn?: (identity: Identity) => void;
}
