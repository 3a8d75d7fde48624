import {
  ClientFrame,
  LIMITS,
  messageOf,
  ParleyError,
  PROTOCOL_VERSION,
  ServerFrame,
  type Welcome,
} from "@parley/protocol";
import type { TransportLink } from "../ports.ts";
import { Part } from "../session/part.ts";
import type { Session } from "../session/session.ts";

/** One stream to one node. It dials at once, and reports to the connection until it is closed. */
export class Link extends Part {
  readonly address: string;
  readonly #stream: TransportLink;
  isOpen = true;
  /** The latest welcome, with the latest view of the cluster. */
  welcome: Welcome | undefined;
  hellosUnanswered = 0;
  /** What the latest hello asked for. */
  token = "";
  subscribed = false;
  heardAtMs = this.clock.monotonicMs();

  constructor(session: Session, address: string, subscribe: boolean) {
    super(session);
    const { connection, transport } = session;
    this.address = address;
    this.#stream = transport.dial(address, {
      onOpen: () => {
        if (this === connection.link) connection.dispatch("opened");
      },
      onFrame: (bytes) => this.#receive(bytes),
      onEnd: (end, detail) => connection.onEnd(this, end, detail),
    });
    this.greet(subscribe);
  }

  /** Every hello has been answered, so requests may go out and events count. */
  get settled(): boolean {
    return this.welcome !== undefined && this.hellosUnanswered === 0;
  }

  get hasQuorum(): boolean {
    return this.welcome?.cluster?.hasQuorum !== false;
  }

  greet(subscribe: boolean): void {
    const subscription = subscribe ? this.session.subscribing.wanted : undefined;
    this.token = this.session.signIn.token;
    this.subscribed = subscription !== undefined;
    this.hellosUnanswered += 1;
    const hello = {
      protocolVersion: PROTOCOL_VERSION,
      token: this.token,
      clusterId: subscription?.clusterId ?? this.session.clusterId,
      subscribe: this.subscribed,
      afterRevision: subscription?.received ?? 0,
      maxCatchUpEvents: subscription?.maxCatchUpEvents ?? 0,
    };
    this.post({ hello });
  }

  post(fields: Partial<ClientFrame>): void {
    this.send(ClientFrame.encode(messageOf(ClientFrame, fields)).finish());
  }

  send(frame: Uint8Array): void {
    if (this.isOpen) this.#stream.send(frame);
  }

  close(): void {
    this.isOpen = false;
    this.#stream.close();
  }

  #receive(bytes: Uint8Array): void {
    if (!this.isOpen) return;
    let frame: ServerFrame;
    try {
      if (bytes.length > LIMITS.serverFrameBytesMax) throw new Error("over the size limit");
      frame = ServerFrame.decode(bytes);
    } catch (cause) {
      const detail = `the response is not Parley's protocol (${ParleyError.from(cause).message})`;
      this.session.connection.onEnd(this, "malformed", detail);
      return;
    }
    this.heardAtMs = this.clock.monotonicMs();
    this.session.connection.onFrame(this, frame);
  }
}
