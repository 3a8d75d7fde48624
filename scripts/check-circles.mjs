// Imports run one way. No two folders import each other, not even for types or by way of others.
// Files of one folder may name each other's types, but none needs another that needs it to run.
// With paths as arguments, it looks only under them.
import { globSync, readFileSync } from "node:fs";
import { join, posix, sep } from "node:path";
import { parseSync } from "rolldown/utils";

const root = join(import.meta.dirname, "..");
const NOT_PRODUCT = ["**/node_modules", "**/generated", "**/*.test.*"];

function importsOf(file) {
  const text = readFileSync(join(root, file), "utf8");
  const { staticImports, staticExports, dynamicImports } = parseSync(file, text).module;
  const areTypes = (entries) => entries.length > 0 && entries.every(({ isType }) => isType);
  return [
    ...staticImports.map((one) => ({ to: one.moduleRequest.value, runs: !areTypes(one.entries) })),
    ...staticExports
      .flatMap(({ entries }) => entries)
      .map((one) => ({ to: one.moduleRequest?.value ?? "", runs: !one.isType })),
    ...dynamicImports.map(({ moduleRequest: { start, end } }) => ({
      to: text.slice(start + 1, end - 1),
      runs: false,
    })),
  ];
}

/** The path of what `to` names, or undefined for a library. */
function resolve(file, to) {
  if (to.startsWith(".")) return posix.join(posix.dirname(file), to);
  const name = /^@parley\/([\w-]+)/.exec(to)?.[1];
  return name && globbedPackages.find((folder) => folder.endsWith(`/${name}`))?.concat("/src");
}

/** The two neighbours, files or folders, that contain these two paths. */
function neighbours(from, to) {
  if (!from.startsWith(`${to}/`) && from.split("/", 2).join() !== to.split("/", 2).join()) {
    return [from, to].map((path) => `${path.split("/", 2).join("/")}/`);
  }
  const [a, b] = [from.split("/"), to.split("/")];
  const depth = a.findIndex((part, at) => part !== b[at]) + 1;
  return [a, b].map((parts) => parts.slice(0, depth).join("/") + (parts.length > depth ? "/" : ""));
}

const glob = (pattern) =>
  globSync(pattern, { cwd: root, exclude: NOT_PRODUCT }).map((path) => path.replaceAll(sep, "/"));
const globbedPackages = glob("{apps,packages}/*");

/** From each neighbour to those that it imports, with the imports as witnesses. */
const edges = new Map();
for (const file of glob("{apps,packages}/*/src/**/*.{ts,tsx}")) {
  for (const { to, runs } of importsOf(file)) {
    const target = resolve(file, to);
    if (target === undefined || target === file || file.startsWith(`${target}/`)) continue;
    const [from, onto] = neighbours(file, target);
    if (!edges.has(from)) edges.set(from, []);
    edges.get(from).push({ onto, runs, text: `${file} → ${to}` });
  }
}

/** The shortest way from `start` back to itself, over the edges that `counts`. */
function circleThrough(start, counts) {
  const ways = new Map([[start, []]]);
  for (const [at, way] of ways) {
    for (const edge of (edges.get(at) ?? []).filter(counts)) {
      if (edge.onto === start) return [...way, edge];
      if (!ways.has(edge.onto)) ways.set(edge.onto, [...way, edge]);
    }
  }
  return undefined;
}

const paths = process.argv.slice(2);
const circles = new Set();
for (const start of edges.keys()) {
  if (paths.length > 0 && !paths.some((path) => start.startsWith(path))) continue;
  const circle = circleThrough(start, start.endsWith("/") ? () => true : ({ runs }) => runs);
  const lines = circle?.map(({ text }) => text).sort();
  if (lines !== undefined) circles.add(lines.join("\n  "));
}
for (const circle of circles) console.error(`a circle of imports:\n  ${circle}`);
if (circles.size > 0) process.exitCode = 1;
