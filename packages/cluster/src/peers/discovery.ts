// Contact between a cluster and a server outside it. The server asks its configured addresses, and
// whoever calls it, until it is admitted. It promises nothing meanwhile (P9).
import { type AdmissionAnswer, ParleyError, PeerFrame, type PeerHello } from "@parley/protocol";
import type { LinkEnd, OutgoingLinkEvents, Timer } from "../ports.ts";
import type { OwnHello } from "./handshake.ts";
import { encodeFrame, GREETING_MS_MAX, type LinkPorts, PeerLink } from "./peer-link.ts";

interface DiscoveryOwner {
  hello(): OwnHello;
  /** Returns why the server that answered is to be ignored. */
  onHello(hello: PeerHello): ParleyError | undefined;
  onAnswer(answer: AdmissionAnswer): void;
  /** Either side refused the other. */
  onRefused(error: ParleyError, address: string): void;
}

/** More than any cluster has members (P11). */
const LINKS_MAX = 64;
/** Silent addresses are logged after this long, so a waiting start does not seem to hang. */
const SILENCE_MS = 5_000;

export class Discovery {
  readonly #ports: LinkPorts;
  readonly #owner: DiscoveryOwner;
  readonly #links = new Map<string, PeerLink>();
  /** Why an address has not answered yet. */
  readonly #silent = new Map<string, string>();
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(ports: LinkPorts, owner: DiscoveryOwner) {
    this.#ports = ports;
    this.#owner = owner;
  }

  /** Keeps asking there from now on. `toNodeId` 0 = whoever listens. */
  ask(address: string, toNodeId: number): void {
    if (this.#isClosed || this.#links.size >= LINKS_MAX || this.#links.has(address)) return;
    const answered = (error: ParleyError | undefined) => {
      this.#silent.delete(address);
      if (error !== undefined) this.#owner.onRefused(error, address);
      return error;
    };
    const link = new PeerLink(this.#links.size, address, this.#ports, {
      hello: () => ({ ...this.#owner.hello(), toNodeId, toServerUuid: "" }),
      checkHello: (hello) => answered(this.#owner.onHello(hello)),
      onRejected: answered,
      onEnd: (end, detail) => {
        if (this.#silent.has(address)) this.#silent.set(address, whySilent(end, detail));
      },
      onAdmission: (answer) => this.#owner.onAnswer(answer),
    });
    this.#links.set(address, link);
    this.#silent.set(address, "no answer");
    if (this.#timer === undefined) this.#reportSilence("");
    link.dial();
  }

  /** This node's hello has changed. */
  again(): void {
    for (const link of this.#links.values()) link.again();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const link of this.#links.values()) link.close();
  }

  #reportSilence(last: string): void {
    const { clock, logger } = this.#ports;
    this.#timer = clock.after(SILENCE_MS, () => {
      const text = [...this.#silent].map(([address, why]) => `${address} (${why})`).join(", ");
      if (text !== "" && text !== last) logger.info({ event: "waiting" }, `waiting for ${text}`);
      this.#reportSilence(text);
    });
  }
}

function whySilent(end: LinkEnd, detail: string): string {
  if (end === "refused") return "nothing is listening there";
  return end === "rejected" ? detail : "no answer";
}

/** Asks once. Resolves with that server's hello, its refusal, or SERVER_UNREACHABLE. */
export function whoListensAt(
  address: string,
  hello: PeerHello,
  { clock, transport }: LinkPorts,
): Promise<PeerHello | ParleyError> {
  return new Promise<PeerHello | ParleyError>((resolve) => {
    let isFinished = false;
    const finish = (found: PeerHello | ParleyError) => {
      if (isFinished) return;
      isFinished = true;
      timer.cancel();
      link.close();
      resolve(found);
    };
    const unreachable = (detail: string) =>
      finish(new ParleyError("SERVER_UNREACHABLE", `no server answers at ${address} (${detail})`));
    const events: OutgoingLinkEvents = {
      onOpen() {
        if (!isFinished) link.send(encodeFrame({ hello }));
      },
      onFrame(bytes) {
        try {
          const frame = PeerFrame.decode(bytes);
          if (frame.error !== undefined) finish(ParleyError.fromWire(frame.error));
          else if (frame.hello !== undefined) finish(frame.hello);
        } catch {
          unreachable("the service there doesn't speak Parley's peer protocol");
        }
      },
      onEnd(end, detail) {
        if (end === "refused") unreachable("nothing is listening there");
        else unreachable(detail === "" ? end : `${end}: ${detail}`);
      },
      onDrain() {},
    };
    const link = transport.dial(address, events, hello.toNodeId);
    const timer = clock.after(GREETING_MS_MAX, () => unreachable("timed out"));
  }).catch((error: unknown) => ParleyError.from(error));
}
