// Every setting of the configuration file, from what its schema says about it.

import { notesOf } from "@parley/config/values";
import type * as v from "valibot";
import { fileSchema, SHARED_SECTIONS } from "../../../packages/config/src/schema.ts";
import { code, type Page, table } from "../markdown.ts";

type Schema = v.GenericSchema & { readonly wrapped?: Schema; readonly default?: unknown };

function shown(value: unknown, key: string): string {
  if (typeof value !== "number") return String(value);
  const unit = ["PiB", "TiB", "GiB", "MiB"].find((_, at) => value % 1024 ** (5 - at) === 0);
  if (!key.includes("bytes") || unit === undefined) return value.toLocaleString("en");
  return `${value / 1024 ** (2 + "MGTP".indexOf(unit.charAt(0)))} ${unit}`;
}

function rowsOf(schema: Schema, key: string): string[][] {
  const { entries, item, expected = "as described", cap, meaning, byDefault } = notesOf(schema);
  if (entries !== undefined) {
    const prefix = key === "" ? "" : `${key}.`;
    return Object.entries(entries).flatMap(([name, inner]) => rowsOf(inner, prefix + name));
  }
  if (item !== undefined && notesOf(item).entries) return rowsOf(item, `${key}[]`);
  if (meaning === undefined)
    throw new Error(`${key} needs about(…) in packages/config/src/schema.ts`);
  const fallback = schema.wrapped ? (byDefault ?? schema.default ?? "none") : "required";
  const takes = cap === undefined ? expected : `${expected}; capped at ${shown(cap, key)}`;
  return [[code(key), takes, shown(fallback, key), meaning]];
}

export const pages = (): Page[] => [
  {
    file: "settings.md",
    blocks: [
      "# Settings",
      "These are the keys of the configuration file. [Configure](../operating/configure.md) explains how to write and check it.",
      "Only `nodes` is required, or `join` instead. Without a `backup` or an `autopilot` section, that feature is off.\n" +
        "A value above its cap is lowered to it, with a warning. Any other value outside its bounds stops the start.",
      table(["key", "takes", "default", "meaning"], rowsOf(fileSchema, "")),
      "## Shared settings",
      "A cluster from `parley cluster init` [keeps these sections](../operating/set-up.md#change-settings) for all its servers:",
      SHARED_SECTIONS.map((name) => `- ${code(name)}`).join("\n"),
    ],
  },
];
