// UUIDv7 with a counter (RFC 9562, 5.7 and 6.2, method 1). Ids from one source always ascend, even
// if the clock stops or goes back.
import type { Clock, Random } from "../ports.ts";

const COUNTER_MAX = 0xfff;
const HEX = "0123456789abcdef";
/** Each byte's offset in the text. */
const PLACES = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34];
const codes: number[] = Array(36).fill("-".charCodeAt(0));

/** Builds a flat string, because a concatenated one is slow as a Map key. */
function format(bytes: Uint8Array): string {
  PLACES.forEach((place, at) => {
    const byte = bytes[at] ?? 0;
    codes[place] = HEX.charCodeAt(byte >> 4);
    codes[place + 1] = HEX.charCodeAt(byte & 15);
  });
  return String.fromCharCode(...codes);
}

export class Uuid7Source {
  readonly #clock: Pick<Clock, "wallMs">;
  readonly #random: Random;
  #lastMs = 0;
  #counter = 0;

  constructor(clock: Pick<Clock, "wallMs">, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  next(): string {
    const bytes = this.#random.bytes(16);
    const nowMs = Math.floor(this.#clock.wallMs());
    if (nowMs > this.#lastMs) {
      this.#lastMs = nowMs;
      // The top bit starts at zero, so that at least 2,048 ids fit before the time is moved on.
      this.#counter = (((bytes[6] ?? 0) << 8) | (bytes[7] ?? 0)) & 0x7ff;
    } else if (this.#counter === COUNTER_MAX) {
      this.#lastMs += 1;
      this.#counter = 0;
    } else {
      this.#counter += 1;
    }
    let ms = this.#lastMs;
    for (let at = 5; at >= 0; at--) {
      bytes[at] = ms & 0xff;
      ms = Math.floor(ms / 256);
    }
    bytes[6] = 0x70 | (this.#counter >> 8);
    bytes[7] = this.#counter & 0xff;
    bytes[8] = 0x80 | ((bytes[8] ?? 0) & 0x3f);
    return format(bytes);
  }
}
