// Just enough of a terminal to see what a person would: text, line feeds, cursor moves and
// clearing. Anything else is an error.
import { PassThrough, Writable } from "node:stream";

// biome-ignore lint/suspicious/noControlCharactersInRegex: escape sequences begin with one
const SEQUENCE = /^\u001b\[(\d*)(?:;\d+)?([A-Za-z])/;
/** Asks for pastes in brackets, or to be told of the focus; or no longer. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: escape sequences begin with one
const MODE = /^\u001b\[\?(2004|1004)([hl])/;

interface Row {
  readonly cells: string[];
  /** Its text was too long for it and goes on in the next one. */
  goesOn: boolean;
}

export class TinyTerminal extends Writable {
  readonly isTTY = true;
  /** How wide it says that it is. */
  columns: number;
  #width: number;
  /** How often it rang. */
  bells = 0;
  /** What it was asked for. */
  readonly modes = new Set<string>();
  #rows: Row[] = [];
  #row = 0;
  #column = 0;

  constructor(columns: number) {
    super({ decodeStrings: false });
    this.columns = columns;
    this.#width = columns;
  }

  /** Non-empty lines, from the top; trailing spaces are gone. */
  get lines(): readonly string[] {
    const lines = this.#rows.map(({ cells }) =>
      Array.from(cells, (cell) => cell ?? " ")
        .join("")
        .trimEnd(),
    );
    return lines.filter((line) => line !== "");
  }

  /** The text before the cursor in its row. */
  get beforeCursor(): string {
    return this.#cells(this.#row).slice(0, this.#column).join("");
  }

  /** Its window is so wide now, and it says so. */
  resize(columns: number): void {
    this.reflow(columns);
    this.tell(columns);
  }

  /** Terminals may tell late. */
  tell(columns: number): void {
    this.columns = columns;
    this.emit("resize");
  }

  /** What was broken is joined, and broken anew. */
  reflow(columns: number): void {
    const rows: Row[] = [];
    let line: string[] = [];
    let cursor: number | undefined;
    for (const [at, { cells, goesOn }] of this.#rows.entries()) {
      if (at === this.#row) cursor = line.length + this.#column;
      line.push(...cells);
      if (goesOn) continue;
      if (cursor !== undefined) {
        this.#row = rows.length + Math.floor(cursor / columns);
        this.#column = cursor % columns;
        cursor = undefined;
      }
      do {
        const part = line.splice(0, columns);
        rows.push({ cells: part, goesOn: line.length > 0 });
      } while (line.length > 0);
      line = [];
    }
    this.#rows = rows;
    this.#width = columns;
  }

  override _write(chunk: string | Buffer, _encoding: string, done: () => void): void {
    let rest = String(chunk);
    while (rest !== "") {
      const mode = MODE.exec(rest);
      const sequence = SEQUENCE.exec(rest);
      if (mode !== null) {
        const [whole, name = "", end] = mode;
        if (end === "h") this.modes.add(name);
        else this.modes.delete(name);
        rest = rest.slice(whole.length);
      } else if (sequence === null) {
        const [character = ""] = rest;
        this.#put(character);
        rest = rest.slice(character.length);
      } else {
        this.#obey(sequence[2] ?? "", Number(sequence[1] || "1"), sequence[1] ?? "");
        rest = rest.slice(sequence[0].length);
      }
    }
    done();
  }

  #put(character: string): void {
    if (character === "\u0007") this.bells += 1;
    else if (character === "\r") this.#column = 0;
    else if (character === "\n") {
      this.#row += 1;
      this.#column = 0;
    } else {
      if (this.#column >= this.#width) {
        this.#at(this.#row).goesOn = true;
        this.#row += 1;
        this.#column = 0;
      }
      this.#cells(this.#row)[this.#column] = character;
      this.#column += 1;
    }
    this.#cells(this.#row);
  }

  #cells(row: number): string[] {
    return this.#at(row).cells;
  }

  #at(row: number): Row {
    while (this.#rows.length <= row) this.#rows.push({ cells: [], goesOn: false });
    return this.#rows[row] as Row;
  }

  #clearToEndOfRow(): void {
    const row = this.#at(this.#row);
    row.cells.length = this.#column;
    row.goesOn = false;
  }

  #obey(command: string, count: number, raw: string): void {
    switch (command) {
      case "A":
        this.#row = Math.max(0, this.#row - count);
        return;
      case "B":
        this.#row += count;
        return;
      case "C":
        this.#column = Math.min(this.#width, this.#column + count);
        return;
      case "D":
        this.#column = Math.max(0, this.#column - count);
        return;
      case "G":
        this.#column = count - 1;
        return;
      case "J":
        if (raw !== "0" && raw !== "") throw new Error(`cannot clear ${raw}`);
        this.#clearToEndOfRow();
        this.#rows.length = this.#row + 1;
        return;
      case "K":
        this.#clearToEndOfRow();
        return;
      case "m":
        return;
      default:
        throw new Error(`does not know ${command}`);
    }
  }
}

/** A keyboard for it. */
export function keyboard(): PassThrough & { isTTY: true; setRawMode(on: boolean): void } {
  const input = new PassThrough();
  return Object.assign(input, { isTTY: true as const, setRawMode: () => {} });
}
