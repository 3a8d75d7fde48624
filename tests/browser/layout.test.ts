import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const IMPORTS_TEST = /^import \{[^}]*\b(describe|it|suite|test)\b[^}]*\} from "vitest"/m;

test("only files named *.test.ts declare tests, because no others are run", () => {
  const cwd = import.meta.dirname;
  const misnamed = globSync("**/*.ts", { cwd }).filter(
    (file) =>
      !file.endsWith(".test.ts") && IMPORTS_TEST.test(readFileSync(join(cwd, file), "utf8")),
  );
  expect(misnamed).toEqual([]);
});
