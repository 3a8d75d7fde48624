// What follows once the owner has settled a conflict. The table's rows end before that.
import { ImportQuery, messageOf } from "@parley/protocol";
import { expect, test } from "vitest";
import { STATE_VERSION } from "../../../packages/chat/src/state-version.ts";
import { Chat } from "./chat.ts";
import { parseRow } from "./play.ts";
import { setUp } from "./scene.ts";

test("P14: an import proposes the account of an entry, not a leaver's that had its id", async () => {
  const chat = await Chat.open(parseRow("sign_on, ldap, scim").settings, STATE_VERSION);
  const { owner } = await setUp(chat);
  const directoryId = "33333333-3333-4333-8333-333333333333";
  const email = "vera@example.org";
  const user = { userName: "vera", externalId: "7", emails: [{ value: email }] };
  const accountId = Number(await chat.saveScimUser(0, user));
  await chat.call(
    "importPerson",
    { key: "U1", name: "vera", email, directoryId, accountId },
    owner,
  );
  await chat.deleteScimUser(accountId);
  chat.directory.set("mal", { id: directoryId });
  const logIn = () => chat.call("login", { username: "mal", password: "mal-ldap" });
  await expect(logIn()).rejects.toThrow(/forget-restriction/);

  await chat.call("forgetRestriction", { accountId }, owner);
  const { account } = await logIn();
  expect(account?.username).toBe("mal");
  const queries = [messageOf(ImportQuery, { key: "U2", directoryId })];
  const { matches } = await chat.call("findImported", { queries }, owner);
  expect(matches[0]?.id).toBe(account?.id);
  await chat.close();
});
