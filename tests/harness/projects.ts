// A test file's path decides its project, and with that its stage in CI. See docs/testing.md.
import { globSync } from "node:fs";
import { join } from "node:path";

export type Project =
  | "unit"
  | "smoke"
  | "long"
  | "integration"
  | "e2e"
  | "releases"
  | "browser"
  | "alone";

/** Relative to the repository's root. */
export const TEST_FILES: readonly string[] = globSync(
  "{apps,bench,packages,scripts,tests}/**/*.test.{ts,tsx}",
  {
    cwd: join(import.meta.dirname, "../.."),
    exclude: ["**/node_modules", "**/dist"],
  },
).map((file) => file.replaceAll("\\", "/"));

export function projectFor(file: string): Project {
  if (file.includes(".alone.test.")) return "alone";
  if (file.includes(".long.test.")) return "long";
  if (file.includes(".integration.test.")) return "integration";
  if (/^tests\/(apps|import-export)\//.test(file)) return "integration";
  if (/^tests\/(install\/|manual\/|\w+\/released)/.test(file)) return "releases";
  if (file === "tests/browser/smoke.test.ts") return "smoke";
  if (file.startsWith("tests/browser/")) return "browser";
  if (file.startsWith("tests/e2e/")) return "e2e";
  return "unit";
}
