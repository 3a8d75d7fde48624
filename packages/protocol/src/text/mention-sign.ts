// Apart from the parser, so that a client need not load that.

/** Without a sign, a text needs no parsing. */
export function hasMentionSign(text: string): boolean {
  return text.includes("@") || text.includes("＠");
}
