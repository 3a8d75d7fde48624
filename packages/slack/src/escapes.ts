// The only three escapes of Slack's markup.

const ESCAPES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;" };
const SIGNS: Readonly<Record<string, string>> = { "&amp;": "&", "&lt;": "<", "&gt;": ">" };

export function escaped(text: string): string {
  return text.replace(/[&<>]/g, (sign) => ESCAPES[sign] ?? sign);
}

export function unescaped(text: string): string {
  return text.includes("&") ? text.replace(/&(?:amp|lt|gt);/g, (it) => SIGNS[it] ?? it) : text;
}
