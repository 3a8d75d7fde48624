// `npm run generate:manifest`: renders the plain manifest from the chart, and gives the chart its
// copy of the alert rules. With --check it only says which of them is out of date.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { KUBERNETES } from "../conda-programs.ts";

const DEPLOY = join(import.meta.dirname, "../../deploy");
const HEAD = `# Rendered from deploy/helm/parley by \`npm run generate:manifest\`.
# In your copy, replace registry.example.org/parley:VERSION and chat.example.org wherever they
# stand. See docs/operating/kubernetes.md.
`;
const ARGS = [
  ...["template", "parley", join(DEPLOY, "helm/parley"), "--kube-version=1.31.0"],
  ...[
    "--set=image=registry.example.org/parley:VERSION",
    "--set=publicUrl=https://chat.example.org",
  ],
];

const env = { ...process.env, PATH: `${KUBERNETES.bin}:${process.env.PATH}` };
const rendered = execFileSync("helm", ARGS, { env, encoding: "utf8" });
const files = {
  // Versions of Helm differ in their empty lines.
  "kubernetes/parley.yaml": HEAD + rendered.replace(/^(# Source: .*)?\n/gm, ""),
  // Helm reads nothing outside a chart, and npm packs no links.
  "helm/parley/alerts.yml": readFileSync(join(DEPLOY, "alerts.yml"), "utf8"),
};

for (const [file, text] of Object.entries(files)) {
  const path = join(DEPLOY, file);
  if (!process.argv.includes("--check")) writeFileSync(path, text);
  else if (!existsSync(path) || readFileSync(path, "utf8") !== text) {
    console.error(`deploy/${file} is out of date: run \`npm run generate:manifest\`.`);
    process.exitCode = 1;
  }
}
