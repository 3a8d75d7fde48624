// 0.1.0 called a transport a carrier. Programs written against it keep these names.
import type { Transport, TransportEvents, TransportLink } from "../../ports.ts";

/** The name of `Transport` in 0.1.0. */
export type Carrier = Transport;

/** The name of `TransportEvents` in 0.1.0. */
export type CarrierEvents = TransportEvents;

/** The name of `TransportLink` in 0.1.0. */
export type CarrierLink = TransportLink;

export interface CarrierOption {
  /** The name of `transport` in 0.1.0. */
  readonly carrier?: Transport | undefined;
}
