// Gives each language its own files: its catalogue, and its words for emoji if emojibase has them.
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { Plugin } from "vite";
import { baseOf, TAGS } from "../../packages/languages/src/index.ts";

/** The worker stores such a file only for those who use its language. */
export const LANGUAGE_FILE = /^\/?assets\/language-/;

const pathOf = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const jsonAt = (path: string) => JSON.parse(readFileSync(pathOf(path), "utf8"));

/** The English table has all else. */
function emojiWordsOf(tag: string) {
  const folder = `node_modules/emojibase-data/${baseOf(tag)}`;
  if (!existsSync(pathOf(folder))) return undefined;
  const all: { hexcode: string; label: string; tags?: string[] }[] = jsonAt(
    `${folder}/compact.json`,
  );
  const words = all.map(({ hexcode, label, tags = [] }) => [hexcode, [label, ...tags]]);
  const { groups, skinTones } = jsonAt(`${folder}/messages.json`);
  return { words: Object.fromEntries(words), messages: { groups, skinTones } };
}

export function languageFiles(): Plugin {
  const paths: Record<string, string> = {};
  return {
    name: "parley-language-files",
    buildStart() {
      for (const tag of TAGS.filter((one) => one !== "en")) {
        const texts = jsonAt(`packages/languages/catalogues/${tag}.json`);
        for (const [kind, content] of Object.entries({ texts, emoji: emojiWordsOf(tag) })) {
          if (content === undefined) continue;
          const source = JSON.stringify(content);
          const hash = createHash("sha256").update(source).digest("hex").slice(0, 8);
          const fileName = `assets/language-${tag}-${kind}-${hash}.json`;
          this.emitFile({ type: "asset", fileName, source });
          paths[`${tag} ${kind}`] = `/${fileName}`;
        }
      }
    },
    transform: {
      filter: { code: "__PARLEY_LANGUAGE_FILES__" },
      handler: (code) =>
        code.replace('"__PARLEY_LANGUAGE_FILES__"', JSON.stringify(JSON.stringify(paths))),
    },
  };
}
