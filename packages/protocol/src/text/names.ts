// The forms in which names are compared. They depend on Unicode's tables, so apply uses neither.

/** Case folding as near as JavaScript's tables come to it: equal for names that read the same. */
function fold(text: string): string {
  return text.normalize("NFKC").toUpperCase().toLowerCase().replaceAll("ς", "σ").normalize("NFKC");
}

/** The form in which names are unique. The first round can leave work for a second. */
export function foldName(text: string): string {
  return /[^ -~\n]/.test(text) ? fold(fold(text)) : text.toLowerCase();
}

/** Letters that Unicode does not split into a base and an accent. */
const PLAIN: Record<string, string> = { ß: "ss", ø: "o", ł: "l", đ: "d", ı: "i", æ: "ae", ς: "σ" };

/** The form in which names are searched. It ignores case and accents. */
export function looseName(name: string): string {
  if (!/[^ -~]/.test(name)) return name.toLowerCase();
  const bare = name.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
  return bare.replace(/[^ -~]/g, (letter) => PLAIN[letter] ?? letter);
}
