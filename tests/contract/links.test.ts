// Every relative link and anchor in the Markdown leads somewhere: in a clone, in the packages and
// at /help. So do the page's links to the manual.
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { SHARED_SECTIONS } from "../../packages/config/src/schema.ts";

const ROOT = join(import.meta.dirname, "../..");
const MANUAL = globSync("docs/{reference/**/*,using/*}.md", { cwd: ROOT });
const BUILT = join(ROOT, "apps/web/help/dist");
const NOT_OURS = ["**/node_modules", "**/dist", "**/*.tmp"];

function withoutBlocksOfCode(path: string): string {
  return readFileSync(path, "utf8").replace(/^ *```.*?^ *```/gms, "");
}

/** As GitHub makes them from headings. A repeated one is numbered. */
function anchorsIn(path: string): readonly string[] {
  const plain = [...withoutBlocksOfCode(path).matchAll(/^#+ (.+)/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replace(/\]\([^)]*\)|[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
  return plain.map((anchor, at) => {
    const repeats = plain.slice(0, at).filter((one) => one === anchor).length;
    return repeats === 0 ? anchor : `${anchor}-${repeats}`;
  });
}

function brokenLinksIn(folder: string): readonly string[] {
  const anchors = new Map<string, readonly string[]>();
  const leadsSomewhere = (page: string, link: string) => {
    const [path, anchor] = decodeURI(link).split("#");
    const target = join(folder, path ? join(dirname(page), path) : page);
    if (!target.startsWith(folder) || !existsSync(target)) return false;
    if (anchor === undefined || !target.endsWith(".md")) return true;
    if (!anchors.has(target)) anchors.set(target, anchorsIn(target));
    return anchors.get(target)?.includes(anchor);
  };
  return globSync("**/*.md", { cwd: folder, exclude: NOT_OURS }).flatMap((page) => {
    const text = withoutBlocksOfCode(join(folder, page)).replace(/`[^`\n]*`/g, "");
    const links = text.matchAll(/(?:\]\(|\b(?:src|srcset|href)=")(?!\w+:)([^)"\s]+)/g);
    const broken = [...links].filter(([, link = ""]) => !leadsSomewhere(page, link));
    return broken.map(([, link]) => `${page} → ${link}`);
  });
}

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "parley-links-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("a missing page or heading is found", () => {
  const folder = temporaryFolder();
  const links = "[a](a.md#the-db_path-1) [b](b.md) [c](#nowhere) [d](..) `[e](e.md)`";
  writeFileSync(join(folder, "a.md"), `# The \`db_path\`\n# The db_path?\n${links}`);
  expect(brokenLinksIn(folder)).toEqual(["a.md → b.md", "a.md → #nowhere", "a.md → .."]);
});

test("the repository's links work", () => {
  expect(brokenLinksIn(ROOT)).toEqual([]);
});

test("the page's links work", () => {
  const sources = globSync("apps/web/src/**/*.{ts,tsx}", { cwd: ROOT });
  const links = sources.flatMap((file) => [
    ...readFileSync(join(ROOT, file), "utf8").matchAll(/"\/help\/([^"#]*)(?:#([^"]*))?"/g),
  ]);
  const broken = links.filter(([, path, anchor]) => {
    const page = join(ROOT, "docs", `${path}.md`);
    return !existsSync(page) || (anchor !== undefined && !anchorsIn(page).includes(anchor));
  });
  expect(links.length).toBeGreaterThan(0);
  expect(broken.map(([link]) => link)).toEqual([]);
});

test("the built manual has GitHub's anchors, no broken link, and no inline code", () => {
  const pages = new Map(
    globSync("**/*.html.gz", { cwd: BUILT }).map((file) => [
      file.replace(".html.gz", ""),
      String(gunzipSync(readFileSync(join(BUILT, file)))),
    ]),
  );
  for (const file of globSync("**/*.md", { cwd: join(ROOT, "docs") })) {
    const html = pages.get(file.replace(/\.md$/, "").replace(/^README$/, "index")) ?? "";
    const anchors = [...html.matchAll(/<h\d id="([^"]*)"/g)].map(([, id]) => id);
    expect(anchors, file).toEqual(anchorsIn(join(ROOT, "docs", file)));
  }
  const leadsSomewhere = (from: string, link: string) => {
    const [path = "", anchor] = decodeURI(link).split("#");
    const name = path === "" ? from : path.replace(/^\/help\/?/, "") || "index";
    const html = pages.get(name);
    if (html !== undefined) return anchor === undefined || html.includes(` id="${anchor}"`);
    return path === "/" || [name, `${name}.gz`].some((one) => existsSync(join(BUILT, one)));
  };
  const broken = [...pages].flatMap(([name, html]) =>
    [...html.matchAll(/<(?!a href="\w+:)\w+ [^>]*?\b(?:href|src)="([^"]*)"/g)]
      .filter(([, link = ""]) => !leadsSomewhere(name, link))
      .map(([, link]) => `${name} → ${link}`),
  );
  expect(broken).toEqual([]);
  const INLINE = /<style|<script(?! src=)|<[^>]* (?:style|on\w+)=/;
  expect([...pages].filter(([, html]) => INLINE.test(html)).map(([name]) => name)).toEqual([]);
});

test("the manual's index lists every page of its guides", () => {
  const index = readFileSync(join(ROOT, "docs/README.md"), "utf8");
  const guides = "{using,administering,operating,command-line}/*.md";
  const pages = globSync(guides, { cwd: join(ROOT, "docs") });
  expect(pages.filter((page) => !index.includes(`](${page})`))).toEqual([]);
});

test("the guide for people who chat has no shell command, and names no release", () => {
  const lines = globSync(join(ROOT, "docs/using/*.md")).flatMap((page) =>
    readFileSync(page, "utf8").split("\n"),
  );
  expect(lines.filter((line) => /```sh|`parley |\b0\.\d\b/.test(line))).toEqual([]);
});

// The tarball, the Debian package and the container image hold the command's npm package.
test.for([
  [
    "the command",
    "copyCommandFiles",
    ["apps/command/DESIGN.md", "apps/web/help/dist/index.html.gz", ...MANUAL],
  ],
  ["the SDK", "copySdkPages", ["DESIGN.md", "docs/reference/errors.md"]],
] as const)("the package of %s has its pages, with links that work", async ([, copy, pages]) => {
  const folder = temporaryFolder();
  (await import(join(ROOT, "scripts/release/contents.mjs")))[copy](folder);
  const wanted = ["README.md", ...pages];
  expect(wanted.filter((page) => !existsSync(join(folder, page)))).toEqual([]);
  expect(brokenLinksIn(folder)).toEqual([]);
});

test("the manual says what a joining server lacks without each shared setting", () => {
  const page = readFileSync(join(ROOT, "docs/operating/one-file.md"), "utf8");
  const table = page.split("### What such a server lacks")[1]?.split("\n#")[0] ?? "";
  expect(SHARED_SECTIONS.filter((name) => !table.includes(`\`${name}\``))).toEqual([]);
});
