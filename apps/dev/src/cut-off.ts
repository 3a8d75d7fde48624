// Cuts a dev node off from its peers, as if its cable were pulled. Only node-main.ts uses this;
// `parley server` has no such switch.
import type {
  Attempt,
  IncomingLink,
  IncomingLinkEvents,
  OutgoingLink,
  OutgoingLinkEvents,
  PeerTransport,
} from "@parley/cluster";

/** From whom a node is cut off: from nobody, from its peers, or from clients as well. */
export const CUTS = ["none", "peers", "all"] as const;
export type Cut = (typeof CUTS)[number];

/** Like a network that drops packets: links stay open and dials hang until they time out. */
export class CutOff implements PeerTransport {
  readonly #network: PeerTransport;
  readonly #lines = new Set<Line>();
  #isCut = false;

  constructor(network: PeerTransport) {
    this.#network = network;
  }

  cut(): void {
    this.#isCut = true;
    for (const line of this.#lines) line.isBroken = true;
  }

  /** Frames were lost, so the old links end and both sides dial again. */
  heal(): void {
    if (!this.#isCut) return;
    this.#isCut = false;
    for (const line of [...this.#lines]) {
      // An earlier callback may have closed it.
      if (!line.isBroken || !this.#lines.has(line)) continue;
      line.end();
      line.onGone();
    }
  }

  knock(address: string, onAnswer: () => void): Attempt {
    return this.#isCut ? { close: () => {} } : this.#network.knock(address, onAnswer);
  }

  dial(address: string, events: OutgoingLinkEvents, nodeId: number): OutgoingLink {
    return this.#dial(events, (seen) => this.#network.dial(address, seen, nodeId));
  }

  dialSnapshot(address: string, events: OutgoingLinkEvents, nodeId: number): OutgoingLink {
    return this.#dial(events, (seen) => this.#network.dialSnapshot(address, seen, nodeId));
  }

  listen(accept: (link: IncomingLink) => IncomingLinkEvents): void {
    this.#network.listen((link) => this.#accept(link, accept));
  }

  listenForSnapshots(accept: (link: IncomingLink) => IncomingLinkEvents): void {
    this.#network.listenForSnapshots((link) => this.#accept(link, accept));
  }

  #dial(
    events: OutgoingLinkEvents,
    dial: (seen: OutgoingLinkEvents) => OutgoingLink,
  ): OutgoingLink {
    const onGone = () => events.onEnd("closed", "the network was down");
    const line = new Line(this.#lines, this.#isCut, onGone);
    const link = line.isBroken
      ? undefined
      : dial({
          onOpen: () => line.pass(() => events.onOpen()),
          onFrame: (frame) => line.pass(() => events.onFrame(frame)),
          onDrain: () => line.pass(() => events.onDrain()),
          onEnd: (end, detail) =>
            // A broken link learns of its end when the network heals.
            line.pass(() => {
              line.end();
              events.onEnd(end, detail);
            }),
        });
    line.close = () => link?.close();
    return {
      send: (frame) => line.isBroken || link === undefined || link.send(frame),
      close: () => line.end(),
    };
  }

  #accept(
    link: IncomingLink,
    accept: (link: IncomingLink) => IncomingLinkEvents,
  ): IncomingLinkEvents {
    const line = new Line(this.#lines, this.#isCut, () => events?.onEnd());
    line.close = () => link.close();
    // During a cut, callers get no answer and the node never sees them.
    const events = line.isBroken
      ? undefined
      : accept({
          remote: link.remote,
          certifiedId: link.certifiedId,
          send: (frame) => line.isBroken || link.send(frame),
          close: () => line.end(),
        });
    return {
      onFrame: (frame) => line.pass(() => events?.onFrame(frame)),
      onEnd: () => {
        if (line.isBroken && events !== undefined) return;
        line.end();
        events?.onEnd();
      },
    };
  }
}

class Line {
  readonly #all: Set<Line>;
  /** Tells the link's owner that it has ended. */
  readonly onGone: () => void;
  /** Nothing passes any more, in either direction. */
  isBroken: boolean;
  close: () => void = () => {};

  constructor(all: Set<Line>, isBroken: boolean, onGone: () => void) {
    this.#all = all;
    this.isBroken = isBroken;
    this.onGone = onGone;
    all.add(this);
  }

  pass(action: () => void): void {
    if (!this.isBroken) action();
  }

  end(): void {
    this.#all.delete(this);
    this.close();
  }
}
