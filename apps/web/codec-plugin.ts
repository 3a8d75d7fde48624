// Leaves out the protobuf code that only servers run: the page encodes no response, and decodes no
// request. The bundler can't see that, because a message's encoder and decoder are one object.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";

/** What the page calls itself. The build fails if it calls a method that was left out. */
const CALLED = ["ClientFrame.encode", "ServerFrame.decode", "Card.encode"];

const GENERATED = "packages/protocol/src/generated/parley/v1";
const CODEC =
  /^export const (\w+):\s+MessageFns<[^=]+=\s+\{\n( +encode\(.*?)^( +decode\(.*?)^\};$/gms;
/** A row of `OPERATIONS`, of which the SDK reads three fields. */
const OPERATION = /operation\(\d+, "\w+", ("\w+"), ("\w+"), (v1\.\w+), v1\.\w+\)/g;
const CALL = /\b[A-Z]\w*\.(?:en|de)code\b/g;

/** `messageOf` gets a message's defaults by decoding no bytes. */
const DECODE_EMPTY = `
function decodeEmpty(bytes, defaults) {
  if (bytes.length !== 0) throw new globalThis.Error("the page was built without this decoder");
  return defaults;
}`;

/** Such as `SendRequest.decode`. */
function findUnusedMethods(): Set<string> {
  const sources = new Map<string, string>();
  const cwd = join(import.meta.dirname, "../..", GENERATED);
  for (const file of globSync("*.ts", { cwd })) {
    const code = readFileSync(join(cwd, file), "utf8");
    for (const [, name, encode = "", decode = ""] of code.matchAll(CODEC))
      sources.set(`${name}.encode`, encode).set(`${name}.decode`, decode);
  }
  const used = new Set(CALLED);
  for (const method of used) {
    const source = sources.get(method);
    if (source === undefined) throw new Error(`the generated code has no ${method}`);
    for (const [call] of source.matchAll(CALL)) used.add(call);
  }
  return new Set(sources.keys()).difference(used);
}

/** A decoder finds a field by its number, and then checks its tag. The tag alone says both. */
function withSwitchOnTags(decode: string): string {
  // A list of numbers has two tags.
  if (decode.includes("if (tag === ")) return decode;
  return decode
    .replace("switch (tag >>> 3)", "switch (tag)")
    .replace(/case \d+:(?: \{\s+if \(tag !== (\d+)\) \{\s+break;\s+\})?/g, (found, tag) => {
      if (tag === undefined) throw new Error(`a generated decoder checks no tag in ${found}`);
      return `case ${tag}: {`;
    });
}

export function trimmedCodecs(): Plugin {
  const unused = findUnusedMethods();
  const trim = (_: string, name: string, encode: string, decode: string): string => {
    const encoder = unused.has(`${name}.encode`) ? "" : encode;
    const decoder = unused.has(`${name}.decode`)
      ? `decode: (bytes) => decodeEmpty(bytes, createBase${name}())`
      : withSwitchOnTags(decode);
    return `export const ${name} = {${encoder}${decoder}};`;
  };
  return {
    name: "parley-trimmed-codecs",
    enforce: "pre",
    transform: {
      filter: { id: { exclude: /node_modules/ }, code: /(?:en|de)code\b|OPERATIONS/ },
      handler(code, id) {
        if (id.includes(GENERATED)) return code.replace(CODEC, trim) + DECODE_EMPTY;
        if (id.includes("generated/operations.ts"))
          return code.replace(OPERATION, "{ kind: $1, auth: $2, request: $3 }");
        const missing = code.match(CALL)?.find((call) => unused.has(call));
        if (missing) this.error(`Add ${missing} to CALLED in apps/web/codec-plugin.ts.`);
        return null;
      },
    },
  };
}
