// npm runs this before it packs a clone, as for `npm install git+…`. It also runs it after every
// installation in a clone, where there is nothing to do. Only packing names the folder like this.
import { isAbsolute } from "node:path";
import { ROOT } from "../../apps/parley/bin/bundle.mjs";

if (isAbsolute(process.env.npm_package_resolved ?? "")) {
  const { buildCommand } = await import("./command.mjs");
  await buildCommand(ROOT);
}
