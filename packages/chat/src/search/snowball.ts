// The Snowball stemmers, which a thread loads with its first search for word forms.
import { readFileSync } from "node:fs";
import { createRequire, findPackageJSON } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Languages } from "multilingual-stemmer";

export type Algorithm = keyof typeof Languages;

interface Stemmer {
  stem(word: string): string;
}

interface Bindings {
  readonly Languages: typeof Languages;
  readonly Stemmer: new (language: Languages) => Stemmer;
  initSync(options: { module: Uint8Array }): void;
}

let bindings: Bindings | undefined;
const stemmers = new Map<Algorithm, Stemmer>();

/** The package's entry can only be awaited, and a read is synchronous. So this goes past it. */
function loadBindings(): Bindings {
  // scripts/bundler.mjs copies the two files, and replaces this call.
  const manifest = pathToFileURL(findPackageJSON("multilingual-stemmer", import.meta.url) ?? "");
  const script = fileURLToPath(new URL("dist/browser/index.js", manifest));
  const loaded: Bindings = createRequire(manifest)(script);
  loaded.initSync({ module: readFileSync(new URL("dist/browser/index_bg.wasm", manifest)) });
  return loaded;
}

/** `word` is in lower case. */
export function stem(algorithm: Algorithm, word: string): string {
  let stemmer = stemmers.get(algorithm);
  if (stemmer === undefined) {
    bindings ??= loadBindings();
    stemmer = new bindings.Stemmer(bindings.Languages[algorithm]);
    stemmers.set(algorithm, stemmer);
  }
  return stemmer.stem(word);
}
