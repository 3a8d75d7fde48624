import type { Readable } from "node:stream";

const LINE_LENGTH_MAX = 64 * 1024;

/** Skips empty lines. Unlike readline, it cuts a line that never ends (P11). */
export function readLines(stream: Readable, onLine: (line: string) => void): void {
  let rest = "";
  const push = (text: string) => {
    const lines = (rest + text).split("\n");
    rest = (lines.at(-1) ?? "").length > LINE_LENGTH_MAX ? "" : (lines.pop() ?? "");
    for (const line of lines) if (line !== "") onLine(line);
  };
  stream.setEncoding("utf8").on("data", push);
  stream.on("end", () => push("\n"));
}
