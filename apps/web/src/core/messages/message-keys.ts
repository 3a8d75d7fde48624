// ↑ and ↓ move between messages. Tab then reaches a message's actions.
import type { KeyboardEvent } from "react";
import { arrowStep, isTyping } from "../../ui/keyboard.ts";

/** Returns whether the key moved the focus. */
export function stepsToMessage(event: KeyboardEvent<HTMLElement>): boolean {
  const { altKey, ctrlKey, metaKey, shiftKey, currentTarget: list, target } = event;
  const step = arrowStep(event);
  if (step === 0 || altKey || ctrlKey || metaKey || shiftKey || isTyping(target)) return false;
  const messages = [...list.querySelectorAll<HTMLElement>("article.message")];
  const at = messages.findIndex((one) => one.contains(target as Node));
  const next = at >= 0 ? messages[at + step] : messages.findLast((one) => isSeen(one, list));
  if (next === undefined) return false;
  next.focus();
  return true;
}

function isSeen(message: HTMLElement, list: HTMLElement): boolean {
  const [seen, whole] = [message.getBoundingClientRect(), list.getBoundingClientRect()];
  return seen.top < whole.bottom && seen.bottom > whole.top;
}
