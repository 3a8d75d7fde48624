// The YAML of a configuration: what it says, and where.

import { withPlainSigns } from "@parley/protocol/text-files";
import {
  Document,
  isMap,
  isNode,
  isScalar,
  LineCounter,
  parseAllDocuments,
  parseDocument,
  type Scalar,
  type SchemaOptions,
  visit,
} from "yaml";
import { ConfigError, type ConfigProblem } from "./config-error.ts";

export type Path = readonly PropertyKey[];

const PROBLEMS_SHOWN_MAX = 20;

export function nameOf(path: Path): string {
  const parts = path.map((part) => (typeof part === "number" ? `[${part}]` : `.${String(part)}`));
  return parts.join("").replace(/^\./, "") || "the file";
}

/** A single value as it stands in the file, before YAML makes a number or one line of it. */
export class Spelling {
  readonly text: string;
  readonly isQuoted: boolean;
  readonly isEmpty: boolean;

  constructor({ type, range, source = "", value }: Scalar, file: string) {
    this.isQuoted = type !== "PLAIN";
    this.text = this.isQuoted || !range ? source : file.slice(range[0], range[1]);
    this.isEmpty = value === null;
  }
}

/** For editing a file that `parseConfig` has accepted, which it may have had to clean. */
export function editableDocument(text: string, options?: SchemaOptions): Document {
  const document = parseDocument(text, options);
  return document.errors.length === 0 ? document : parseDocument(withPlainSigns(text), options);
}

/** An empty setting counts as absent, except `autopilot`, which is on by being there. */
function withoutEmpty(key: unknown, value: unknown): unknown {
  return value ?? (key === "autopilot" ? {} : undefined);
}

export class Source {
  readonly #file: string;
  readonly #text: string;
  readonly #lines = new LineCounter();
  readonly #document: Document;
  readonly problems: ConfigProblem[] = [];
  /** Each begins with its place. */
  readonly warnings: string[] = [];

  constructor(file: string, text: string) {
    this.#file = file;
    this.#text = text;
    const options = { merge: true, prettyErrors: false, logLevel: "error" } as const;
    const documents = [...parseAllDocuments(text, { ...options, lineCounter: this.#lines })];
    for (const { pos, message } of documents.flatMap(({ errors }) => errors)) {
      this.#add(pos[0], message);
    }
    const [document = new Document(), another] = documents.filter(
      ({ contents }) => contents !== null && !(isScalar(contents) && contents.value === null),
    );
    if (another !== undefined) {
      const message = "a second document begins here; remove the --- to merge them";
      this.#add(another.contents?.range?.[0], message);
    }
    this.#document = document;
  }

  toValue(): unknown {
    this.throwProblems();
    visit(this.#document, {
      Alias: (_key, alias, above) => {
        const meant = alias.resolve(this.#document);
        if (meant !== undefined && !above.includes(meant)) return;
        this.#add(alias.range?.[0], `*${alias.source} names no earlier value; put it in quotes`);
      },
      // YAML reads `~` as null, but people mean their home folder.
      Scalar: (_key, scalar) => {
        if (scalar.value === null && scalar.source === "~") scalar.value = "~";
      },
    });
    this.throwProblems();
    return this.#document.toJS({ maxAliasCount: 100, reviver: withoutEmpty });
  }

  /** The same tree as `toValue`, but of Maps, lists and Spellings, and with its empty settings. */
  toSpellings(): unknown {
    const copy = this.#document.clone();
    visit(copy, {
      Scalar: (place, scalar) => {
        if (place !== "key") scalar.value = new Spelling(scalar, this.#text);
        else if (typeof scalar.value === "number") scalar.value = scalar.source;
      },
    });
    return copy.toJS({ maxAliasCount: 100, mapAsMap: true });
  }

  #add(offset: number | undefined, message: string): void {
    const place = offset === undefined ? undefined : this.#lines.linePos(offset);
    this.problems.push({ line: place?.line, column: place?.col, message });
  }

  /** The place of the value at `path`, or of the nearest thing around it that exists. */
  #offsetOf(path: Path): number | undefined {
    for (let length = path.length; length >= 0; length -= 1) {
      const found: unknown = this.#document.getIn(path.slice(0, length), true);
      const range = isNode(found) ? found.range : undefined;
      if (range !== undefined && range !== null) return range[0];
    }
    return undefined;
  }

  problemAt(path: Path, message: string): void {
    this.#add(this.#offsetOf(path), message);
  }

  warnAt(path: Path, message: string): void {
    const { line, col } = this.#lines.linePos(this.#offsetOf(path) ?? 0);
    this.warnings.push(`${this.#file}:${line}:${col}: ${message}`);
  }

  problemAtKey(path: Path, key: string, message: string): void {
    const found: unknown = this.#document.getIn(path, true);
    const keys = isMap(found) ? found.items.map((pair) => pair.key).filter(isScalar) : [];
    this.#add(keys.find(({ value }) => value === key)?.range?.[0] ?? this.#offsetOf(path), message);
  }

  throwProblems(): void {
    if (this.problems.length > 0) throw this.error();
  }

  error(): ConfigError {
    return new ConfigError(this.#file, this.problems.slice(0, PROBLEMS_SHOWN_MAX));
  }
}
