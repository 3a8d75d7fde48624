// Collects the English texts from the sources, where each folder has its own.
import { globSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Catalogue } from "@parley/languages";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));

export async function englishCatalogue(): Promise<Catalogue> {
  const files = globSync(["apps/web/src/**/*texts.ts", "apps/server/src/mail/texts.ts"], {
    cwd: ROOT,
  });
  const all: Record<string, string> = {};
  for (const file of files.sort()) {
    // Some files of that name hold no catalogue, and need a browser.
    if (file.endsWith("waiting-texts.ts")) continue;
    Object.assign(all, (await import(pathToFileURL(ROOT + file).href)).english);
  }
  const { englishProblems } = await import(
    pathToFileURL(`${ROOT}apps/web/src/text/english-problems.ts`).href
  );
  for (const [key, text] of Object.entries<string>(englishProblems)) all[`problem.${key}`] = text;
  return all;
}
