// Keeps each person's choices, and judges by them what arrives at the others (P19).
import type { Arrival } from "./arrivals.ts";
import { DEVICES, type Device } from "./devices.ts";

/** What was sent before somebody chose "off" may arrive for so long, or until the first pause. */
const UNDER_WAY_MS_MAX = 3_000;
const PAUSE_MS = 800;
/** A voice has this much in a few milliseconds. Decoded silence has far less. */
const AUDIBLE_ENERGY = 0.0001;

export const MEDIA: Record<Device, string> = { microphone: "sound", camera: "a picture" };

interface Choice {
  readonly isOn: boolean;
  readonly atMs: number;
}

interface Passage extends Arrival {
  readonly sender: string;
  readonly listener: string;
}

const carries = (arrival: Arrival, device: Device): boolean =>
  device === "microphone"
    ? arrival.audioEnergy > AUDIBLE_ENERGY
    : arrival.framesDecoded > 0 || arrival.hasNewPicture;

export class Judge {
  /** The first breach. It is noticed whenever it happens, also between steps. */
  leak: string | undefined;
  readonly #choices = new Map<string, Choice[]>();
  readonly #passages: Passage[] = [];

  /** Record "on" before the person acts, and "off" after. */
  choose(name: string, device: Device, isOn: boolean): void {
    const all = this.#choicesOf(name, device);
    if (all.at(-1)?.isOn !== isOn) all.push({ isOn, atMs: Date.now() });
  }

  hasChosen(name: string): boolean {
    return this.#choicesOf(name, "microphone").length > 0;
  }

  isOn(name: string, device: Device): boolean {
    return this.#choicesOf(name, device).at(-1)?.isOn === true;
  }

  observe(sender: string, listener: string, arrival: Arrival): void {
    const passage = { ...arrival, sender, listener };
    for (const device of DEVICES.filter((one) => carries(arrival, one))) {
      const choice = this.#choicesOf(sender, device).findLast(({ atMs }) => atMs <= arrival.toMs);
      if (choice?.isOn || this.#mayBeUnderWay(passage, device, choice?.atMs ?? 0)) continue;
      const since = choice ? `chose "off" ${arrival.toMs - choice.atMs} ms before` : "never chose";
      const amount = `energy ${arrival.audioEnergy.toFixed(4)}, ${arrival.framesDecoded} frames`;
      this.leak ??= `${listener} got ${MEDIA[device]} from ${sender}, who ${since} (${amount})`;
    }
    this.#passages.push(passage);
  }

  /** Whether the last choice has shown since then: as media, or as a pause on a live connection. */
  hasSeen(sender: string, listener: string, device: Device, sinceMs: number): boolean {
    const passages = this.#between(sender, listener, sinceMs);
    return this.isOn(sender, device)
      ? passages.some((one) => carries(one, device))
      : hasPause(passages, device);
  }

  #mayBeUnderWay(passage: Passage, device: Device, offAtMs: number): boolean {
    const { madeAtMs, fromMs, takenAtMs = Infinity } = passage;
    if (madeAtMs > offAtMs) return false;
    // After an outage, a browser sends the pictures again that were lost in it.
    if (device === "camera" && takenAtMs <= offAtMs) return true;
    if (fromMs > offAtMs + UNDER_WAY_MS_MAX) return false;
    return !hasPause(this.#between(passage.sender, passage.listener, offAtMs), device);
  }

  #between(sender: string, listener: string, sinceMs: number): Passage[] {
    return this.#passages.filter(
      (one) => one.sender === sender && one.listener === listener && one.fromMs >= sinceMs,
    );
  }

  #choicesOf(name: string, device: Device): Choice[] {
    const key = `${name} ${device}`;
    const all = this.#choices.get(key) ?? [];
    this.#choices.set(key, all);
    return all;
  }
}

function hasPause(passages: readonly Passage[], device: Device): boolean {
  let beganAtMs: number | undefined;
  return passages.some((one) => {
    beganAtMs = carries(one, device) ? undefined : (beganAtMs ?? one.fromMs);
    return beganAtMs !== undefined && one.toMs - beganAtMs >= PAUSE_MS;
  });
}
