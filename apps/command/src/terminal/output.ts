// The kinds of lines that the chat prints.
import { pc } from "@parley/platform/colours";

export class Output {
  readonly #printLine: (text: string) => void;

  constructor(printLine: (text: string) => void) {
    this.#printLine = printLine;
  }

  print(...lines: readonly string[]): void {
    for (const line of lines) this.#printLine(line);
  }

  /** Indented lines, or a note if there are none. */
  list(lines: readonly string[], ifEmpty?: string): void {
    for (const line of lines) this.print(`  ${line}`);
    if (lines.length === 0 && ifEmpty !== undefined) this.note(ifEmpty);
  }

  /** What the chat itself says, set apart from people's messages. */
  note(text: string): void {
    this.print(pc.dim(`-- ${text}`));
  }

  warn(text: string, hint = ""): void {
    this.print(pc.red(text) + (hint && pc.dim(hint)));
  }
}
