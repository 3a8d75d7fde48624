// What the packages carry besides their code: above all the manual, with links that work there.
import { cpSync, existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path/posix";
import { MANIFEST, ROOT } from "../../apps/parley/bin/bundle.mjs";
import { write } from "./tools.mjs";

/** An operator may have made certificates or data beside the examples. */
const PRIVATE = /(?:^|\/)(?:certs$|\.)|\.(?:key|pem|token|db)$/;
const LINK = /(!?)\[([^\]]*)\]\((?!\w+:)([^)#\s]+)(#[^)]*)?\)/g;

const inPlace = (pages) => Object.fromEntries(pages.map((page) => [page, page]));

/** The `files` of the root manifest, laid out as in a clone. */
export function copyCommandFiles(folder) {
  const filter = (path) => !PRIVATE.test(relative(ROOT, path));
  for (const path of globSync([...MANIFEST.files, "LICENSE"], { cwd: ROOT })) {
    cpSync(join(ROOT, path), join(folder, path), { recursive: true, filter });
  }
  writePages(folder, inPlace(globSync("**/*.md", { cwd: folder })));
}

/** Only the pages that its users need: the whole manual would be a third of the package. */
export function copySdkPages(folder) {
  cpSync(join(ROOT, "LICENSE"), join(folder, "LICENSE"));
  writePages(folder, {
    "packages/client/README.md": "README.md",
    "packages/client/DESIGN.md": "DESIGN.md",
    ...inPlace(["docs/ARCHITECTURE.md", "docs/reference/errors.md"]),
  });
}

/**
 * `places` maps each page's path in the clone to its path in `folder`. Links follow the pages.
 * A link to something that the package lacks, such as source code, becomes plain text.
 */
function writePages(folder, places) {
  // The SDK's README.md is not the clone's, though it takes that name.
  const isCarried = (path) =>
    path in places || (existsSync(join(folder, path)) && !Object.values(places).includes(path));
  for (const [page, place] of Object.entries(places)) {
    const relink = (_, imageMark, words, path, anchor = "") => {
      const target = join(dirname(page), path);
      if (!isCarried(target)) return words;
      const way = relative(dirname(place), places[target] ?? target);
      return `${imageMark}[${words}](${way}${anchor})`;
    };
    write(join(folder, place), readFileSync(join(ROOT, page), "utf8").replace(LINK, relink));
  }
}
