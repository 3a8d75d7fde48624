// The npm package of the SDK: the client and the protocol as JavaScript, with their types.
import { globSync, readFileSync, rmSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { rolldown } from "rolldown";
import { MANIFEST, ROOT } from "../../apps/parley/bin/bundle.mjs";
import { copySdkPages } from "./contents.mjs";
import { readJson, run, write, writeJson } from "./tools.mjs";

const CLIENT = readJson("packages/client/package.json");
const PROTOCOL = readJson("packages/protocol/package.json");
/** The sources of the other packages that are bundled into it, by the names that import them. */
const BUNDLED = new Map(
  ["protocol", "slack"].flatMap((folder) => {
    const { name, exports } = readJson(`packages/${folder}/package.json`);
    return Object.entries(exports).map(([path, file]) => [join(name, path), join(folder, file)]);
  }),
);
const LIBRARIES = Object.entries({ ...PROTOCOL.dependencies, ...CLIENT.dependencies }).filter(
  ([name]) => !name.startsWith("@parley/"),
);
/** What Node 20 and browsers have. Using anything newer fails the build. */
const LIB = ["es2023", "dom", "dom.iterable"];

const ENTRIES = Object.entries(CLIENT.exports).map(([path, file]) => ({
  path,
  name: path === "." ? "index" : path.slice(2),
  source: join(ROOT, "packages/client", file),
  types: `./${join("types/client", file.replace(/\.ts$/, ".d.ts"))}`,
}));

async function writeCode(folder) {
  const bundle = await rolldown({
    cwd: ROOT,
    input: Object.fromEntries(ENTRIES.map(({ name, source }) => [name, source])),
    platform: "neutral",
    external: [/^node:/, ...LIBRARIES.map(([name]) => new RegExp(`^${name}(/|$)`))],
    transform: { target: "node20" },
  });
  // The declarations carry the documentation.
  await bundle.write({ dir: join(folder, "lib"), comments: false });
}

function writeTypes(folder) {
  const outDir = join(folder, "types");
  const project = `${folder}.tsconfig.json`;
  // tsc emits nothing for files that it reaches through node_modules.
  const paths = [...BUNDLED].map(([name, file]) => [name, [join(ROOT, "packages", file)]]);
  writeJson(project, {
    extends: join(ROOT, "tsconfig.json"),
    compilerOptions: {
      noEmit: false,
      declaration: true,
      emitDeclarationOnly: true,
      lib: LIB,
      paths: Object.fromEntries(paths),
      typeRoots: [join(ROOT, "node_modules/@types")],
      rootDir: join(ROOT, "packages"),
      outDir,
    },
    include: [],
    files: ENTRIES.map(({ source }) => source),
  });
  run(join(ROOT, "node_modules/.bin/tsc"), "--project", project);
  for (const file of globSync(join(outDir, "**/*.d.ts"))) {
    const text = readFileSync(file, "utf8")
      .replace(/"(@parley\/(?:protocol|slack)[^"]*)"/g, (_, name) => {
        const target = join(outDir, BUNDLED.get(name));
        return `"${relative(dirname(file), target)}"`;
      })
      .replace(/("\.[^"]+)\.ts"/g, '$1.js"');
    write(file, text);
  }
  dropUnreachedTypes(folder);
}

/** tsc declares every source file, also those that no public type mentions. */
function dropUnreachedTypes(folder) {
  const reached = new Set(ENTRIES.map(({ types }) => join(folder, types)));
  for (const file of reached) {
    for (const [, path] of readFileSync(file, "utf8").matchAll(/"(\.[^"]+)\.js"/g)) {
      reached.add(join(dirname(file), `${path}.d.ts`));
    }
  }
  for (const file of globSync(join(folder, "types/**/*.d.ts"))) {
    if (!reached.has(file)) rmSync(file);
  }
}

/** The protocol has libraries for parts that the SDK leaves out. */
function importedLibraries(folder) {
  const files = ["lib/**/*.js", "types/**/*.d.ts"].flatMap((all) => globSync(join(folder, all)));
  const code = files.map((file) => readFileSync(file, "utf8")).join("\n");
  return LIBRARIES.filter(([name]) => code.includes(`"${name}"`) || code.includes(`"${name}/`));
}

export async function stageSdk(folder) {
  await writeCode(folder);
  writeTypes(folder);
  copySdkPages(folder);
  writeJson(join(folder, "package.json"), {
    name: CLIENT.name,
    version: MANIFEST.version,
    description: "The client of the Parley chat, with failover, for Node and browsers.",
    license: MANIFEST.license,
    type: "module",
    sideEffects: false,
    engines: { node: ">=20" },
    exports: Object.fromEntries(
      ENTRIES.map(({ path, name, types }) => [path, { types, default: `./lib/${name}.js` }]),
    ),
    dependencies: Object.fromEntries(
      importedLibraries(folder).map(([name, version]) => [name, `^${version}`]),
    ),
  });
}
