// Keeps a crowd from trampling the nodes that are left. If thousands dial at once, every handshake
// takes longer than its client waits, and is begun again. So they take turns, tabs in use first.
import type { ServerFrame } from "@parley/protocol";
import type { Random, Trouble } from "../ports.ts";
import { TIMING } from "../timing.ts";
import type { OwnFocus } from "./own-focus.ts";

/** Each failed turn doubles the time over which the crowd spreads, up to this factor. */
const WIDENING_MAX = 4;
/** What each sign of life keeps of a larger crowd. A node that has just started knows of none. */
const CROWD_KEPT = 0.9;

const widening = (failedTurns: number): number => Math.min(2 ** failedTurns, WIDENING_MAX);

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
  /** The same for the largest crowd of late. */
  #crowdMs = 0;
  /** Since the client was last online. */
  #turns = 0;

  constructor(random: Random, focus: Pick<OwnFocus, "current">) {
    this.#random = random;
    this.#focus = focus;
  }

  /** As the node last said; 0 = it has no crowd. */
  get takeoverMs(): number {
    return this.#takeoverMs;
  }

  /** By then all of a crowd that is on its way have had their turns. */
  get lastTurnMs(): number {
    return Math.min(this.#crowdMs * WIDENING_MAX, TIMING.takeoverMsMax);
  }

  /** Only a quiet client heeds it. Others move as they always have. */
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

  online(): void {
    this.isHurried = false;
    this.#isCalled = false;
    this.#turns = 0;
    this.refusedBy.clear();
  }

  /**
   * How much longer than usual a dial may take. It may stand in line behind the whole crowd.
   * Giving up only lengthens that line, so each failed turn doubles this.
   */
  get dialPatienceMs(): number {
    const firstMs = Math.min(this.#crowdMs, TIMING.crowdDialPatienceMsMax);
    return Math.min(firstMs * widening(Math.max(0, this.#turns - 1)), TIMING.takeoverMsMax);
  }

  /** The same for a standby. After silence it may be dead too. */
  standbyPatienceMs(trouble: Trouble | undefined): number {
    return trouble?.kind === "timeout" ? 0 : this.dialPatienceMs;
  }

  /** How much longer than usual a call may take before another node is tried. */
  get patienceMs(): number {
    return Math.min(this.#crowdMs / 2, TIMING.crowdPatienceMsMax);
  }

  /** How long to wait for the next turn. If one has failed, other nodes' crowds may come too. */
  drawWaitMs(): number {
    this.refusedBy.clear();
    const spreadMs = this.#takeoverMs * widening(this.#turns);
    const halfMs = Math.floor(Math.min(spreadMs, TIMING.takeoverMsMax) / 2);
    if (halfMs === 0 || this.isHurried || this.#isCalled) return 0;
    return this.#random.int(halfMs) + (this.#focus.current?.hidden ? halfMs : 0);
  }
}
