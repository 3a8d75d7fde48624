// The owner rehearses an import, and somebody writes in its room. The owner undoes it, imports the
// same again, and gives its author's history to that person. Another imported person is deactivated
// before the undoing.
import { ImportedMessage, messageOf } from "@parley/protocol";
import type { DeputyParts } from "./deputy.ts";

const ACCOUNT = { username: "heir", password: "the password of an heir" };
const ROOM = { key: "rehearsed", name: "rehearsed", visibility: 1, merge: true } as const;
const LEAVER = { key: "leaver", name: "imported-leaver" };
const STEPS_MAX = 16;

/** It gives up where the faults make it. Its keys have a dot. */
export async function rehearse({
  visitor,
  random,
  ownerToken,
}: Omit<DeputyParts, "dateMs">): Promise<void> {
  const heir = await visitor.ask("register", ACCOUNT);
  const receiverId = heir?.account?.id;
  if (heir === undefined || receiverId === undefined) return;
  const count = random.between(2, 6);
  const bring = async (round: number) => {
    await visitor.ask("importPerson", LEAVER, ownerToken());
    if (round === 1)
      await visitor.ask("setAccountActive", { username: LEAVER.name, active: false }, ownerToken());
    const room = await visitor.ask("importRoom", ROOM, ownerToken());
    const slip =
      room && (await visitor.ask("importPerson", { key: "slip", name: "slip" }, ownerToken()));
    if (!room || !slip) return undefined;
    const [{ roomId }, { accountId }] = [room, slip];
    const said = (at: number) =>
      messageOf(ImportedMessage, {
        ...{ roomId, key: `1.${at}`, sentAtMs: at, body: `round ${round}` },
        authorId: at % 3 === 2 ? receiverId : accountId,
        threadKey: at % 2 === 1 ? "1.0" : "",
      });
    const messages = Array.from({ length: count }, (_, at) => said(at));
    if (!(await visitor.ask("importMessages", { messages }, ownerToken()))) return undefined;
    const members = [accountId, receiverId].map((id) => ({
      accountId: id,
      role: id === receiverId ? (3 as const) : (1 as const),
      hiddenUpToKey: "",
      banned: false,
    }));
    await visitor.ask("importMembers", { roomId, members }, ownerToken());
    const followers = [{ accountId, threadKey: "1.0" }];
    await visitor.ask("importFollowers", { roomId, followers }, ownerToken());
    await visitor.ask(
      "send",
      { roomId, body: "written here", clientMessageId: `here ${round}` },
      heir.token,
    );
    return accountId;
  };
  const finish = async (name: "undoImports" | "reassignImported", fields = {}) => {
    for (let step = 0; step < STEPS_MAX; step += 1) {
      const answer = await visitor.ask(name, fields, ownerToken());
      if (answer?.done !== false) return answer?.done;
    }
    return false;
  };
  const accountId = (await bring(1)) && (await finish("undoImports")) && (await bring(2));
  if (accountId) await finish("reassignImported", { accountId, receiverId });
}
