// How a node without a cluster looks for one: it asks the addresses that it was given, and whoever calls it, and goes
// on asking until it is told that it is a member. It promises nothing meanwhile (P9).
import type { AdmissionAnswer, ParleyError, PeerHello } from "@parley/protocol";
import type { Clock, LinkEnd, Logger, PeerTransport, Random, Timer } from "../ports.ts";
import { PeerLink } from "./peer-link.ts";

/** Somebody to ask. */
export interface Informant {
  readonly address: string;
  /** 0 = whoever it is. */
  readonly nodeId: number;
}

export interface DiscoveryOwner {
  hello(): Omit<PeerHello, "toNodeId" | "toServerUuid">;
  /** Somebody answered; an error = do not listen to them. */
  onHello(hello: PeerHello, from: Informant): ParleyError | undefined;
  onAnswer(answer: AdmissionAnswer, from: Informant): void;
  onRefused(error: ParleyError, from: Informant): void;
}

interface DiscoveryPorts {
  readonly transport: PeerTransport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** More than any cluster has members; who calls after that is not asked (P11). */
const INFORMANTS_MAX = 64;
/** Whoever has not answered by then is named: a start that waits must not look like one that hangs. */
const SILENCE_MS = 5_000;

export class Discovery {
  readonly #informants: Informant[] = [];
  readonly #links: PeerLink[] = [];
  readonly #ports: DiscoveryPorts;
  readonly #owner: DiscoveryOwner;
  /** Why there is no answer yet, by link. */
  readonly #silent = new Map<number, string>();
  #toldOfSilence = "";
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(ports: DiscoveryPorts, owner: DiscoveryOwner) {
    this.#ports = ports;
    this.#owner = owner;
  }

  /** Asks there too, from now on. Nothing happens when it is asked already, or when that many are. */
  ask(informant: Informant): void {
    const { address } = informant;
    if (this.#isClosed || this.#informants.length >= INFORMANTS_MAX) return;
    if (this.#informants.some((one) => one.address === address)) return;
    const at = this.#informants.length;
    const link = new PeerLink(at, address, this.#ports, this.#linkOwner);
    this.#informants.push(informant);
    this.#links.push(link);
    this.#silent.set(at, "no answer");
    if (this.#timer === undefined) this.#listenForSilence();
    link.dial();
  }

  /** Introduces itself anew: there is more to say. */
  again(): void {
    for (const link of this.#links) link.again();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const link of this.#links) link.close();
  }

  #listenForSilence(): void {
    this.#timer = this.#ports.clock.after(SILENCE_MS, () => {
      const silent = [...this.#silent].map(([at, why]) => `${this.#of(at).address} (${why})`);
      const text = silent.join(", ");
      if (text !== "" && text !== this.#toldOfSilence) {
        this.#ports.logger.info({ event: "waiting" }, `waiting for ${text}`);
      }
      this.#toldOfSilence = text;
      this.#listenForSilence();
    });
  }

  #of(at: number): Informant {
    return this.#informants[at] ?? { address: "", nodeId: 0 };
  }

  readonly #linkOwner = {
    hello: (at: number): PeerHello => ({
      ...this.#owner.hello(),
      toNodeId: this.#of(at).nodeId,
      toServerUuid: "",
    }),
    checkHello: (at: number, hello: PeerHello) => {
      this.#silent.delete(at);
      return this.#owner.onHello(hello, this.#of(at))?.message;
    },
    onUp: () => {},
    onDown: () => {},
    onRefused: () => {},
    onRejected: (at: number, error: ParleyError) => {
      this.#silent.delete(at);
      this.#owner.onRefused(error, this.#of(at));
    },
    onUnanswered: (at: number, end: LinkEnd, detail: string) => {
      if (this.#silent.has(at)) this.#silent.set(at, whyNot(end, detail));
    },
    onDrain: () => {},
    onAnswer: (at: number, frame: { readonly admission?: AdmissionAnswer | undefined }) => {
      if (frame.admission !== undefined) this.#owner.onAnswer(frame.admission, this.#of(at));
    },
  };
}

function whyNot(end: LinkEnd, detail: string): string {
  if (end === "refused") return "nothing listens there";
  return end === "rejected" ? detail : "no answer";
}
