// What a session's client shows, and so what is worth a frame of its own. A client that has never
// said, such as one of 0.2.0, is told everything.
import type { Focus } from "@parley/protocol";

/** A quiet session gets a sign of life after so many sweeps without a frame. */
const BEAT_SWEEPS = 2;
const HIDDEN_BEAT_SWEEPS = 25;
/** The first push after a send may precede its commit. */
const PUSHES_AFTER_SEND = 2;

export class SessionFocus {
  #focus: Focus | undefined;
  #pushesOwed = 0;
  #silentSweeps = 0;

  set(focus: Focus): void {
    this.#focus = focus;
  }

  get isQuiet(): boolean {
    return this.#focus !== undefined;
  }

  get isHidden(): boolean {
    return this.#focus?.hidden === true;
  }

  has(roomId: number): boolean {
    return this.#focus?.roomIds.includes(roomId) ?? true;
  }

  /** The client will draw ticks for what it has sent. */
  sent(): void {
    this.#pushesOwed = PUSHES_AFTER_SEND;
  }

  /** The positions have changed. Returns whether that is worth a frame. */
  takePush(): boolean {
    if (this.#focus === undefined) return true;
    this.#pushesOwed -= 1;
    return !this.#focus.hidden && (this.#focus.positions || this.#pushesOwed >= 0);
  }

  /** A frame has gone to the client. */
  flushed(): void {
    this.#silentSweeps = 0;
  }

  /** Makes the next sweep send a frame. */
  beatSoon(): void {
    this.#silentSweeps = HIDDEN_BEAT_SWEEPS;
  }

  /** Call it once a second. Returns whether a sign of life is due. */
  sweep(): boolean {
    if (this.#focus === undefined) return false;
    this.#silentSweeps += 1;
    return this.#silentSweeps >= (this.#focus.hidden ? HIDDEN_BEAT_SWEEPS : BEAT_SWEEPS);
  }
}
