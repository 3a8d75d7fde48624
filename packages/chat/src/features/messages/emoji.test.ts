import { expect, test } from "vitest";
import { png, team } from "../../../test/support/team.ts";

test("an emoji is a small picture, which only its maker and admins change", async () => {
  const { ann, bob, cy } = await team();
  const ship = { name: "ship", data: Buffer.from("GIF89a\x08\0\x08\0\0\0\0") };
  await bob.call("addEmoji", ship);
  expect(await cy.call("getEmoji", ship)).toMatchObject({ mediaType: "image/gif" });
  expect(await cy.refusal("addEmoji", ship)).toContain("PERMISSION_DENIED");
  expect(await bob.refusal("addEmoji", { ...ship, data: Buffer.from("<svg/>") })).toContain(
    "INVALID",
  );
  expect(await bob.refusal("addEmoji", { ...ship, data: png(9_999) })).toContain("TOO_LARGE");
  await bob.call("addEmoji", { ...ship, data: png(8) });
  expect((await cy.call("listEmoji")).names).toEqual(["ship"]);
  await ann.call("removeEmoji", ship);
  expect((await cy.call("getEmoji", ship)).data).toHaveLength(0);
});

test("a name in any script fits, and a picture of Slack's largest size", async () => {
  const { bob } = await team();
  const data = png(8, 8, 128 * 1024);
  await bob.call("addEmoji", { name: "了解", data });
  expect((await bob.call("listEmoji")).names).toEqual(["了解"]);
  for (const name of ["Ship", "a\u202eb", "了".repeat(11)])
    expect(await bob.refusal("addEmoji", { name, data })).toContain("INVALID");
  const large = { name: "large", data: png(8, 8, 128 * 1024 + 1) };
  expect(await bob.refusal("addEmoji", large)).toContain("TOO_LARGE");
});
