// How a client leaves a node, judged at its end of the wire. It does not stay with a silent one
// (P7). If that node was crowded, a quiet client takes its turn, unless it has something to send.
// With a standby link to another node, it goes on there at once, and dials no third one.
import { ClientFrame, ServerFrame } from "@parley/protocol";
import type { Tap } from "../../world/connection.ts";
import type { SessionWorld } from "./quiet-session.ts";

export const LEAVES_SILENT_NODE = "leaves a silent node";
export const TAKES_ITS_TURN = "takes its turn";
export const USES_ITS_STANDBY = "uses its standby";

const SILENCE_US_MAX = { inUse: 4_000_000, hidden: 31_000_000 } as const;
/** For so long after a link has ended, the client may still keep away from that node. */
const BACKOFF_US = 5_000_000;
const STANDBY_SILENCE_US = 29_000_000;
/** Timers are rounded, and clocks drift. */
const SLACK_US = 10_000;

/** What a person would know of their client. */
export interface Tab {
  readonly name: string;
  readonly isQuiet: boolean;
  readonly isHidden: boolean;
  /** The machine that it shows as connected, if any. */
  readonly node: string | undefined;
  readonly hasUnsent: boolean;
  /** Whether it waits for any answer, and how many it has asked for so far. */
  readonly isWaiting: boolean;
  readonly asked: number;
}

interface Link {
  readonly node: string;
  heardUs: number;
  /** As the node last said; 0 if it did not, or the client may not have listened. */
  takeoverMs: number;
  /** As its last hello said. It is ready once the node has agreed. */
  standby?: "asked" | "ready" | undefined;
}

/** The tab as it was when it lost its only link. */
interface Loss extends Omit<Tab, "node"> {
  readonly link: Link;
  readonly atUs: number;
  readonly mayBackOff: boolean;
  dial?: { readonly node: string; readonly afterUs: number };
}

/** Watches one process. */
export class Moving {
  readonly #tab: () => Tab;
  readonly #world: SessionWorld;
  readonly #links = new Set<Link>();
  #used: { readonly link: Link | undefined; readonly isHidden: boolean; readonly sinceUs: number };
  #endedUs = Number.NEGATIVE_INFINITY;
  #loss: Loss | undefined;
  /** The client has lost its node, and should greet this link again. */
  #move: { readonly standby: Link; readonly atUs: number } | undefined;

  constructor(tab: () => Tab, world: SessionWorld) {
    this.#tab = tab;
    this.#world = world;
    this.#used = { link: undefined, isHidden: false, sinceUs: 0 };
  }

  dialled(node: string): Tap {
    const { now } = this.#world;
    const link: Link = { node, heardUs: now(), takeoverMs: 0 };
    this.#checkDial(node);
    this.#links.add(link);
    if (this.#loss !== undefined) this.#loss.dial ??= { node, afterUs: now() - this.#loss.atUs };
    const { isQuiet } = this.#tab();
    return {
      onSent: (bytes) => {
        const { hello } = ClientFrame.decode(bytes);
        if (hello === undefined) return;
        if (link.standby === "ready") this.#world.coverage.add("standbys-used");
        link.standby = hello.standby ? "asked" : undefined;
      },
      onReceived: (bytes) => {
        link.heardUs = now();
        if (!isQuiet) return;
        const { pong, welcome, goAway } = ServerFrame.decode(bytes);
        if (goAway?.isTurn) {
          link.takeoverMs = 0;
          this.#world.coverage.add("sessions-drained");
        }
        const told = pong ?? welcome;
        if (link.standby && welcome?.takesStandby) link.standby = "ready";
        if (told) link.takeoverMs = this.#working().length === 1 ? (told.takeoverMs ?? 0) : 0;
      },
      onEnd: () => this.#ended(link),
    };
  }

  sample(): void {
    const tab = this.#tab();
    this.#checkSilence(tab);
    this.#checkMove(tab);
    // Not at the dial: a message that hurries the client is counted a moment later.
    if (this.#loss?.dial === undefined) return;
    this.#checkTurn(this.#loss, this.#loss.dial, tab.asked);
    this.#loss = undefined;
  }

  #working(): Link[] {
    return [...this.#links].filter(({ standby }) => standby === undefined);
  }

  /** The standby that could take over from this link. */
  #standbyOf({ node }: Link): Link | undefined {
    const standby = [...this.#links].find((one) => one.standby === "ready");
    const isAlive = standby && this.#world.now() - standby.heardUs < STANDBY_SILENCE_US;
    return isAlive && standby.node !== node ? standby : undefined;
  }

  #checkDial(node: string): void {
    const [link, ...more] = this.#working();
    const standby = link && link === this.#used.link && this.#standbyOf(link);
    if (!standby || more.length > 0) return;
    const detail = `${this.#tab().name} dials ${node}, and leaves its link to ${standby.node} idle`;
    this.#world.report({ property: USES_ITS_STANDBY, detail });
  }

  #checkMove({ name }: Tab): void {
    if (this.#move === undefined || this.#world.now() - this.#move.atUs <= SLACK_US) return;
    const { standby } = this.#move;
    this.#move = undefined;
    if (standby.standby === undefined || !this.#links.has(standby)) return;
    const detail = `${name} has lost its node, and leaves its link to ${standby.node} idle`;
    this.#world.report({ property: USES_ITS_STANDBY, detail });
  }

  #ended(link: Link): void {
    if (!this.#links.delete(link)) return;
    const atUs = this.#world.now();
    const mayBackOff = atUs - this.#endedUs < BACKOFF_US;
    this.#endedUs = atUs;
    if (this.#working().length > 0 || link !== this.#used.link) return;
    const standby = this.#standbyOf(link);
    if (standby !== undefined) this.#move = { standby, atUs };
    if (this.#links.size > 0 || link.takeoverMs === 0) return;
    this.#loss = { ...this.#tab(), link, atUs, mayBackOff };
  }

  #checkSilence({ name, node, isHidden }: Tab): void {
    const nowUs = this.#world.now();
    const link = this.#working().find((one) => one.node === node);
    if (link !== this.#used.link || isHidden !== this.#used.isHidden) {
      this.#used = { link, isHidden, sinceUs: nowUs };
    }
    if (link === undefined) return;
    const silentUs = nowUs - Math.max(link.heardUs, this.#used.sinceUs);
    if (silentUs <= SILENCE_US_MAX[isHidden ? "hidden" : "inUse"]) return;
    const detail = `${name} is ${isHidden ? "hidden" : "in use"}, and stays with ${node}, which has been silent for ${silentUs / 1e6} s`;
    this.#world.report({ property: LEAVES_SILENT_NODE, detail });
  }

  /** Tabs in use dial in the first half of the time that a node named, hidden ones after it. */
  #checkTurn(loss: Loss, { node, afterUs }: NonNullable<Loss["dial"]>, asked: number): void {
    const { name, link, isHidden, hasUnsent } = loss;
    const halfUs = link.takeoverMs * 500;
    const isIdle = !loss.isWaiting && !hasUnsent && asked === loss.asked;
    const usMin = isHidden && isIdle ? halfUs : 0;
    const usMax = hasUnsent ? 0 : isHidden ? 2 * halfUs : halfUs;
    const mayBeLate = loss.mayBackOff || node === link.node;
    if (isIdle) this.#world.coverage.add("turns-taken");
    if (afterUs >= usMin - SLACK_US && (mayBeLate || afterUs <= usMax + SLACK_US)) return;
    const detail = `${name} dials ${afterUs / 1e3} ms after it lost ${link.node}, and not within ${usMin / 1e3} to ${usMax / 1e3} ms`;
    this.#world.report({ property: TAKES_ITS_TURN, detail });
  }
}
