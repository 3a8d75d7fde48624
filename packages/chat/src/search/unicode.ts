// Identifies the version of Node's Unicode tables, on which the words of a text depend.

const ASSIGNED = /\P{Cn}/u;
const CHARACTERS = 0x40000;
/** Every version adds hundreds of characters side by side. */
const STEP = 32;

/** More than any mark. */
export const UNICODE_MARKS = CHARACTERS / STEP + 1;

let known: number | undefined;

/** Rises with the version: how many of some characters there are. No version takes one away. */
export function unicodeMark(): number {
  if (known !== undefined) return known;
  let count = 0;
  for (let code = 0; code < CHARACTERS; code += STEP) {
    if (ASSIGNED.test(String.fromCodePoint(code))) count += 1;
  }
  known = count;
  return count;
}
