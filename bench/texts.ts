// Deterministic chat texts with natural word frequencies.

const VOCABULARY = 60_000;
const LETTERS = "etaoinshrdlu";

/** A source of numbers from 0 to below 1. */
export function seeded(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}

export const random = seeded(1);

function word(rank: number): string {
  let text = "";
  for (let left = rank + 1; left > 0; left = Math.floor(left / LETTERS.length)) {
    text += LETTERS[left % LETTERS.length];
  }
  return `${text}${text.length < 3 ? "a" : ""}`;
}

export const words = Array.from({ length: VOCABULARY }, (_, rank) => word(rank));

export function textOfWords(count: number): string {
  const pick = () => words[Math.floor(Math.exp(random() * Math.log(VOCABULARY)) - 1)] ?? "";
  return Array.from({ length: count }, pick).join(" ");
}

export function textOfBytes(count: number): string {
  return textOfWords(Math.ceil(count / 3))
    .padEnd(count, ".")
    .slice(0, count);
}
