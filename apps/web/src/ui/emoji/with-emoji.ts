/** A message does not wait longer for the emoji to load. */
const WAIT_MS = 3_000;

/** Turns `:tada:` into 🎉. If the emoji can't be loaded, the text stays as it is. */
export async function withEmoji(text: string): Promise<string> {
  if (!/(?<![\w:]):[\w+-]+:/.test(text)) return text;
  const late = new Promise<string>((resolve) => setTimeout(resolve, WAIT_MS, text));
  const replaced = import("./emoji.ts").then(({ replaceShortcodes }) => replaceShortcodes(text));
  return await Promise.race([replaced.catch(() => text), late]);
}
