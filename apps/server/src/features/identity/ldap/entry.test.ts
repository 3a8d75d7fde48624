import * as fc from "fast-check";
import { expect, test } from "vitest";
import { dnKey, idToBytes, idToText, parseDn } from "./entry.ts";

test("an objectGUID reads as in Windows, also if its bytes happen to be text", () => {
  expect(idToText("objectguid", Buffer.from("0123456789abcdef"))).toBe(
    "33323130-3534-3736-3839-616263646566",
  );
});

test("every id leads back to its bytes", async () => {
  const bytes = fc.oneof(
    fc.uint8Array(),
    fc.uint8Array({ minLength: 16, maxLength: 16 }),
    fc.stringMatching(/^#?[0-9a-fé]*$/).map((text) => Buffer.from(text)),
  );
  await fc.assert(
    fc.property(fc.constantFrom("objectGUID", "entryUUID"), bytes, (attribute, value) => {
      const id = Buffer.from(value);
      expect(idToBytes(attribute, idToText(attribute, id))).toEqual(id);
    }),
  );
});

test.each([
  ["CN=Lee\\, Ann, DC=org", "cn = lee\\2c  ann,dc=org", true],
  ["cn=J\\C3\\96rg+uid=j,dc=org", "uid=j+cn=jörg,dc=org", true],
  ["cn=a\\,ou=admins,dc=org", "cn=a,ou=admins,dc=org", false],
  ["cn=a\\5c2c", "cn=a\\2c", false],
])("%s and %s name one entry: %s", (one, other, isSame) => {
  expect(dnKey(one) === dnKey(other)).toBe(isSame);
});

test("any value survives both kinds of escapes, and any text can be parsed", async () => {
  const values = fc.string({ unit: fc.constantFrom(...'ab2c ,+=\\"ü😀\n') });
  await fc.assert(
    fc.property(values, (value) => {
      const bySign = value.replace(/[,+\\"]/g, "\\$&");
      const byHex = Buffer.from(value).toString("hex").replace(/../g, "\\$&");
      expect(parseDn(`cn=${bySign},o=${byHex}`)).toEqual([[["cn", value]], [["o", value]]]);
      expect(() => dnKey(value)).not.toThrow();
    }),
  );
});
