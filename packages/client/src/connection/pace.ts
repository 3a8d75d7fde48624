// Keeps a crowd from trampling the nodes that are left. If thousands dial at once, every handshake
// takes longer than its client waits, and is begun again. So they take turns, tabs in use first.
import type { ServerFrame } from "@parley/protocol";
import type { Random, Trouble } from "../ports.ts";
import { TIMING } from "../timing.ts";
import type { OwnFocus } from "./own-focus.ts";

/** Failed turns double the wait for a turn and the patience with a dial, up to this factor. */
const WIDENING_MAX = 4;
/** `#crowdMs` decays by this factor with each pong, since a restarted node reports no crowd. */
const CROWD_KEPT = 0.9;

const widening = (doublings: number): number => Math.min(2 ** doublings, WIDENING_MAX);

export class Pace {
  readonly #random: Random;
  readonly #focus: Pick<OwnFocus, "current">;
  /** The application waits for a node, so the client skips its turn. */
  isHurried = false;
  /** The nodes that have refused this turn's dials. That cost them nothing, so the turn goes on. */
  readonly refusedBy = new Set<string>();
  /** A stopping node has said that this is the client's turn. That holds for one dial. */
  #isCalled = false;
  #takeoverMs = 0;
  /** The largest `takeoverMs` of late. */
  #crowdMs = 0;
  /** Since the client was last online. */
  #turns = 0;
  /** Those of them that a node did not simply refuse. Only these suggest an overload. */
  #costlyTurns = 0;

  constructor(random: Random, focus: Pick<OwnFocus, "current">) {
    this.#random = random;
    this.#focus = focus;
  }

  /** How long the other nodes would need to take this node's clients over; 0 = no crowd. */
  get takeoverMs(): number {
    return this.#takeoverMs;
  }

  /** Whether a node has told of a crowd lately. */
  get isCrowded(): boolean {
    return this.#crowdMs > 0;
  }

  /** By then all of a crowd that is on its way have had their turns. */
  get lastTurnMs(): number {
    return Math.min(this.#crowdMs * WIDENING_MAX, TIMING.takeoverMsMax);
  }

  /** Only a client with the option `quiet` has a focus and heeds a crowd. Others take no turns. */
  learn({ welcome, pong, goAway }: ServerFrame): void {
    if (goAway?.isTurn) this.#isCalled = true;
    const told = pong ?? welcome;
    if (told === undefined || this.#focus.current === undefined) return;
    this.#takeoverMs = Math.min(told.takeoverMs ?? 0, TIMING.takeoverMsMax);
    this.#crowdMs = Math.max(this.#takeoverMs, Math.floor(this.#crowdMs * CROWD_KEPT));
  }

  dialled(): void {
    this.#isCalled = false;
    if (this.refusedBy.size === 0) this.#turns += 1;
  }

  refused(address: string): void {
    if (this.#takeoverMs > 0) this.refusedBy.add(address);
  }

  /** The primary link, or the attempt at one, has ended. */
  failed(trouble: Trouble | undefined): void {
    if (this.#turns > 0 && trouble?.kind !== "refused") this.#costlyTurns += 1;
  }

  online(): void {
    this.isHurried = false;
    this.#isCalled = false;
    this.#turns = 0;
    this.#costlyTurns = 0;
    this.refusedBy.clear();
  }

  /**
   * How much longer than usual a dial may take. It may stand in line behind the whole crowd.
   * Giving up only lengthens that line, so each failed turn doubles this. A hidden tab stands at
   * the line's end, and begins with twice as much. A client in a hurry begins with half, so that a
   * node that hangs does not hold its messages up for ten seconds (P7).
   */
  get dialPatienceMs(): number {
    const firstMs = Math.min(this.#crowdMs, TIMING.crowdDialPatienceMsMax);
    const placeInLine = this.isHurried ? -1 : this.#focus.current?.hidden ? 1 : 0;
    const doublings = Math.max(0, this.#turns - 1) + placeInLine;
    return Math.min(firstMs * widening(doublings), TIMING.takeoverMsMax);
  }

  /** `dialPatienceMs` for a standby. None if the primary fell silent: both may be dead. */
  standbyPatienceMs(trouble: Trouble | undefined): number {
    return trouble?.kind === "timeout" ? 0 : this.dialPatienceMs;
  }

  /** How much longer than usual a call may take before another node is tried. */
  get patienceMs(): number {
    return Math.min(this.#crowdMs / 2, TIMING.crowdPatienceMsMax);
  }

  /** Ends this turn, and draws the wait for the next. Signs of an overload spread it wider. */
  drawWaitMs(): number {
    this.refusedBy.clear();
    const spreadMs = this.#takeoverMs * widening(this.#costlyTurns);
    const halfMs = Math.floor(Math.min(spreadMs, TIMING.takeoverMsMax) / 2);
    if (halfMs === 0 || this.isHurried || this.#isCalled) return 0;
    return this.#random.int(halfMs) + (this.#focus.current?.hidden ? halfMs : 0);
  }
}
