const APPLE: Readonly<Record<string, string>> = { Ctrl: "⌘", Shift: "⇧", Alt: "⌥" };
const isAppleDevice = /^(?:Mac|iP)/.test(globalThis.navigator?.platform ?? "");

/** Turns "Ctrl K" into "⌘ K" on Apple devices. */
export function keyNames(keys: string, isApple = isAppleDevice): string {
  return isApple ? keys.replace(/\p{L}+/gu, (name) => APPLE[name] ?? name) : keys;
}
