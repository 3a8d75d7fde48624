/** A custom emoji's name from a file's, or from what somebody typed: "Ship It.png" is `ship_it`. */
export function emojiNameOf(typed: string): string {
  const stem = typed.trim().replace(/\.\w+$|^:|:$/g, "");
  return stem
    .normalize("NFKD")
    .replace(/(\p{Script=Latin})\p{M}+/gu, "$1")
    .normalize("NFC")
    .replace(/[\s.]+/g, "_")
    .toLowerCase();
}
