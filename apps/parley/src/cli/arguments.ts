// Parsers of option values. Commander reports their errors with the option's name.
import { InvalidArgumentError } from "commander";
import { parseAddress } from "../config/addresses.ts";

export function wholeNumber(min: number, max: number) {
  return (text: string): number => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < min || value > max) {
      throw new InvalidArgumentError(`Expected a whole number from ${min} to ${max}.`);
    }
    return value;
  };
}

export const NODE_ID_MAX = 1_000_000;
export const nodeNumber = wholeNumber(1, NODE_ID_MAX);
export const fromZero = wholeNumber(0, Number.MAX_SAFE_INTEGER);
export const fromOne = wholeNumber(1, Number.MAX_SAFE_INTEGER);
export const messageNumber = (text: string): number => fromOne(text.replace(/^#/, ""));

export const UNIT_MS = { m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** "90m", "2h" or "7d" in milliseconds; undefined if malformed or over `maxMs`. */
export function durationMs(text: string, maxMs: number): number | undefined {
  const [, digits = "", unit = ""] = /^(\d{1,6})([mhd])$/.exec(text) ?? [];
  const ms = Number(digits) * (UNIT_MS[unit as keyof typeof UNIT_MS] ?? 0);
  return ms > 0 && ms <= maxMs ? ms : undefined;
}

export function duration(maxMs: number) {
  return (text: string): number => {
    const ms = durationMs(text, maxMs);
    if (ms !== undefined) return ms;
    const max = `${Math.floor(maxMs / UNIT_MS.d)}d`;
    throw new InvalidArgumentError(`Expected a duration like 90m, 2h or 7d, up to ${max}.`);
  };
}

/** host:port,host:port… */
export function addressList(text: string): readonly string[] {
  const addresses = text
    .split(",")
    .map((one) => one.trim())
    .filter((one) => one !== "");
  for (const address of addresses) {
    if (parseAddress(address) === undefined) {
      throw new InvalidArgumentError(`"${address}" is not host:port.`);
    }
  }
  if (addresses.length === 0) throw new InvalidArgumentError("Expected host:port,host:port…");
  return addresses;
}
