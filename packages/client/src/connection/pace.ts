// Keeps a crowd from trampling the nodes that are left. If thousands dial at once, every handshake
// takes longer than its client waits, and is begun again. So they take turns, tabs in use first.
import type { ServerFrame } from "@parley/protocol";
import type { Random } from "../ports.ts";
import { TIMING } from "../timing.ts";
import type { OwnFocus } from "./own-focus.ts";

export class Pace {
  readonly #random: Random;
  readonly #focus: Pick<OwnFocus, "current">;
  /** The application waits for a node, so the client skips its turn. */
  isHurried = false;
  #takeoverMs = 0;

  constructor(random: Random, focus: Pick<OwnFocus, "current">) {
    this.#random = random;
    this.#focus = focus;
  }

  /** Only a quiet client heeds it. Others move as they always have. */
  learn({ welcome, pong }: ServerFrame): void {
    const told = pong ?? welcome;
    if (told === undefined || this.#focus.current === undefined) return;
    this.#takeoverMs = Math.min(told.takeoverMs ?? 0, TIMING.takeoverMsMax);
  }

  /** How much longer than usual a dial or a call may take before another node is tried. */
  get patienceMs(): number {
    return Math.min(this.#takeoverMs / 2, TIMING.crowdPatienceMsMax);
  }

  /** How long to wait before the next dial. */
  drawWaitMs(): number {
    const halfMs = Math.floor(this.#takeoverMs / 2);
    if (halfMs === 0 || this.isHurried) return 0;
    return this.#random.int(halfMs) + (this.#focus.current?.hidden ? halfMs : 0);
  }
}
