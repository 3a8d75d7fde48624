import { expect, test } from "vitest";
import { isPressed } from "./keyboard.ts";

function press(held: string, key: string, code: string) {
  const [ctrlKey, metaKey] = [held.includes("Ctrl"), held.includes("Meta")];
  const [altKey, shiftKey] = [held.includes("Alt"), held.includes("Shift")];
  return { key, code, ctrlKey, metaKey, altKey, shiftKey };
}

test.for([
  ["English", "Ctrl K", press("Ctrl", "k", "KeyK")],
  ["a Mac", "Ctrl K", press("Meta", "k", "KeyK")],
  ["Caps Lock", "Ctrl K", press("Ctrl", "K", "KeyK")],
  ["Russian", "Ctrl K", press("Ctrl", "л", "KeyK")],
  ["Dvorak", "Ctrl K", press("Ctrl", "k", "KeyV")],
  ["Greek", "Ctrl Shift F", press("Ctrl Shift", "Φ", "KeyF")],
  ["Arabic", "Ctrl Shift X", press("Ctrl Shift", "ْ", "KeyX")],
  ["Arabic", "Ctrl Shift L", press("Ctrl Shift", "/", "KeyL")],
  ["English", "Ctrl Shift 7", press("Ctrl Shift", "&", "Digit7")],
  ["German", "Ctrl Shift 8", press("Ctrl Shift", "(", "Digit8")],
  ["German", "Ctrl /", press("Ctrl Shift", "/", "Digit7")],
  ["Russian", "Ctrl /", press("Ctrl", ".", "Slash")],
  ["Arabic", "/", press("", "ظ", "Slash")],
  ["English", "Alt Shift ↓", press("Alt Shift", "ArrowDown", "ArrowDown")],
  ["English", "Escape", press("", "Escape", "Escape")],
] as const)("with %s, %s is recognised", ([, keys, event]) => {
  expect(isPressed(event, keys)).toBe(true);
});

test.for([
  ["Dvorak's T", "Ctrl K", press("Ctrl", "t", "KeyK")],
  ["Dvorak's comma", "Ctrl W", press("Ctrl", ",", "KeyW")],
  ["zooming out in German", "Ctrl /", press("Ctrl", "-", "Slash")],
  ["AltGr on Windows", "Ctrl L", press("Ctrl Alt", "ł", "KeyL")],
  ["one more modifier", "Ctrl K", press("Ctrl Shift", "K", "KeyK")],
  ["one modifier less", "Alt Shift ↓", press("Alt", "ArrowDown", "ArrowDown")],
] as const)("%s is not %s", ([, keys, event]) => {
  expect(isPressed(event, keys)).toBe(false);
});
