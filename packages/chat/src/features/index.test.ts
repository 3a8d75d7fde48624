import { OPERATIONS } from "@parley/protocol";
import { expect, test } from "vitest";
import { ENTRIES } from "../commands.ts";
import { REPLICATED_TABLES } from "../machine/schema.ts";

test("every operation of the contract has an entry of its kind", () => {
  for (const [name, { kind }] of Object.entries(OPERATIONS)) {
    const entry = ENTRIES.get(name);
    expect(entry?.serve ?? (kind === "read" ? entry?.read : entry?.command), name).toBeDefined();
  }
});

test("no two tables share a tag", () => {
  expect(new Set(REPLICATED_TABLES.map(({ tag }) => tag)).size).toBe(REPLICATED_TABLES.length);
});

test("only four operations need no token", () => {
  const open = Object.values(OPERATIONS).filter(({ auth }) => auth === "none");
  const names = open.map(({ rpc }) => rpc).sort();
  expect(names).toEqual(["GetRegistration", "Login", "Register", "UsePasswordLink"]);
});
