// Pseudo-localization. Accents and brackets expose hard-coded text, and the extra length exposes
// tight layouts.

export const OPEN = "⟦";
export const CLOSE = "⟧";

const PLAIN = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const ACCENTED = [..."àƀçðéƒĝĥîĵķļɱñöþǫŕšţûṽŵẋýžÀƁÇÐÉƑĜĤÎĴĶĻṀÑÖÞǪŔŠŢÛṼŴẊÝŽ"];
const VOWELS = "aeiouAEIOU";
/** Translations of short texts grow the most. */
const SHORT_CHARACTERS = 12;

/** Lengthens text by about 40%, and short labels by up to 100%. */
export function accented(text: string): string {
  const isShort = text.length < SHORT_CHARACTERS;
  let vowels = 0;
  return [...text]
    .map((letter) => {
      const accent = ACCENTED[PLAIN.indexOf(letter)] ?? letter;
      if (!VOWELS.includes(letter)) return accent;
      vowels += 1;
      return accent.repeat(isShort || vowels % 2 === 0 ? 3 : 2);
    })
    .join("");
}

/** Adds brackets without accents. */
export function pseudo(pieces: readonly string[]): string {
  return `${OPEN}${pieces.join("")}${CLOSE}`;
}
