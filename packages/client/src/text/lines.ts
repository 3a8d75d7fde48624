// What ends a line, for every client alike. Servers store CR LF and CR as LF, but older messages
// still have them, and word processors paste others.

/** Every line terminator (UTS #18, RL1.6). */
const LINE_END = /\r\n|[\n-\r\u0085\u2028\u2029]/;

/** The lines of a message, whatever ends them. */
export function splitLines(text: string): string[] {
  return text.split(LINE_END);
}

/** The text as a Markdown quotation. */
export function asQuote(text: string): string {
  return splitLines(text.trim())
    .map((line) => `> ${line}`)
    .join("\n");
}
