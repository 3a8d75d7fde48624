// What a person has in front of them: the room where they last typed, unless the tab is hidden for
// a while. It matters only to a quiet client.
import type { Clock, ParleyClient } from "@parley/client";
import type { Coverage } from "./coverage.ts";
import type { Prng } from "./world/prng.ts";

const HIDING_CHANCE = 0.05;
/** Longer than the silence that a hidden client allows its node. */
const HIDDEN_MS_MAX = 40_000;

export class Screen {
  readonly #sdk: ParleyClient;
  readonly #clock: Clock;
  readonly #random: Prng;
  readonly #coverage: Coverage;
  #leaveRoom: (() => void) | undefined;
  #isHidden = false;

  constructor(sdk: ParleyClient, clock: Clock, random: Prng, coverage: Coverage) {
    this.#sdk = sdk;
    this.#clock = clock;
    this.#random = random;
    this.#coverage = coverage;
  }

  open(roomId: number): void {
    this.#leaveRoom?.();
    this.#leaveRoom = this.#sdk.show({ roomId });
    if (this.#isHidden || !this.#random.chance(HIDING_CHANCE)) return;
    this.#coverage.add("tabs-hidden");
    this.#setHidden(true);
    this.#clock.after(this.#random.int(HIDDEN_MS_MAX), () => this.look());
  }

  look(): void {
    this.#setHidden(false);
  }

  #setHidden(isHidden: boolean): void {
    this.#isHidden = isHidden;
    this.#sdk.setHidden(isHidden);
  }
}
