// The owner imports, corrects and moves the team, with the real importer and exporter. She is
// honest: she maps nobody to another's account. But she does not check what Parley should.
import { inviteWaiting, type ParleyClient, waitingPeople } from "@parley/client";
import { ChatExport } from "@parley/client/export";
import type { ImportPersonRequest, ImportPersonResponse, OperationName } from "@parley/protocol";
import { type FileHandling, type PlannedPerson, SlackImport } from "@parley/slack/import";
import { unzip } from "unzipit";
import { mailboxOf } from "../../../packages/chat/src/features/identity/mail-store.ts";
import { wasImported } from "../../../packages/chat/src/features/shared/import-store.ts";
import { isInUse } from "../../../packages/chat/src/state/access.ts";
import { Breach, type Company, type Person, SCIM_SECRET } from "../company.ts";
import { signedIn } from "../tries.ts";
import { entryOf, slackId } from "../workspace.ts";
import { fileWith } from "./any-write.ts";
import type { Step, Turn } from "./turn.ts";

type OnPerson = (request: ImportPersonRequest, accountId: number) => void;

/** The owner's client. Its calls take turns, so that each change has one cause. */
function clientOf(
  company: Company,
  token: string,
  onPerson?: OnPerson,
): Pick<ParleyClient, "call" | "stateVersion"> {
  let last: Promise<unknown> = Promise.resolve();
  const callNow = async (name: OperationName, request: object) => {
    const reply = await company.call(name, request, token, { isImport: true });
    if (reply === undefined) throw company.lastRefusal;
    if (name === "importPerson")
      onPerson?.(request as ImportPersonRequest, (reply as ImportPersonResponse).accountId);
    return reply;
  };
  return {
    stateVersion: company.settings.stateVersion,
    call(name: OperationName, request: object) {
      last = last.catch(() => {}).then(() => callNow(name, request));
      return last as never;
    },
  };
}

function filesFor(client: Pick<ParleyClient, "call">): FileHandling {
  return {
    obstacleTo: () => undefined,
    upload: async (file) => void (await client.call("upload", { ...fileWith(file.name), ...file })),
  };
}

async function importFromSlack(turn: Turn, company: Company): Promise<void> {
  const { workspace } = company;
  const personOf = (key: string) => company.people.find(({ name }) => key.endsWith(slackId(name)));
  const client = clientOf(company, turn.owner().token, ({ key, email }, accountId) => {
    const person = personOf(key);
    if (person === undefined) return;
    const wasKeptOut =
      workspace.leavers.has(person) && company.isGone(workspace.accountIds.get(person));
    if (wasKeptOut && !company.isGone(accountId))
      throw new Breach("P13: an import lets a leaver back in");
    workspace.accountIds.set(person, accountId);
    company.noteImported(person, accountId, email);
  });
  const source = await SlackImport.open(workspace.export({ isFull: turn.oneIn(2) }), client);
  const rowFor = ({ id, account, accountId, email }: PlannedPerson, line: number) => {
    const { holder = personOf(id) } = company.factsOf(accountId);
    // She may also miss that somebody has an account already.
    const isNew = accountId > 0 && (holder !== personOf(id) || turn.oneIn(3));
    const isTaken = mailboxOf(company.rows, accountId).email === email;
    return {
      line,
      slackId: id,
      account: isNew ? "" : account,
      email: isNew && isTaken ? "" : email,
    };
  };
  const plan = await source.plan({ map: (await source.plan()).people.map(rowFor) });
  if (plan.problems.length === 0) await source.run(plan, { files: filesFor(client) });
}

async function moveToSecondChat(turn: Turn, company: Company): Promise<void> {
  const { person, account, token } = turn.owner();
  const chunks: Uint8Array[] = [];
  const exporting = new ChatExport(clientOf(company, token), { everything: true, emojiNames: {} });
  for await (const chunk of exporting.bytes()) chunks.push(chunk);
  const files = Object.entries((await unzip(new Uint8Array(Buffer.concat(chunks)))).entries);
  const entries = await Promise.all(
    files.map(async ([path, file]) => entryOf(path, new Uint8Array(await file.arrayBuffer()))),
  );

  await company.move(async () => {
    const password = company.newSecret();
    const owner = await company.call("register", { username: account.username, password });
    signedIn(company, person, "password", owner);
    const newIds = new Map<number, number>();
    const client = clientOf(company, owner?.token ?? "", ({ key }, accountId) => {
      const planned = plan.people.find(({ id }) => key.endsWith(` ${id}`));
      if (planned) newIds.set((planned.fields.parley as { id: number }).id, accountId);
    });
    await client.call("setScimToken", { secret: SCIM_SECRET });
    const source = await SlackImport.open(entries, client);
    const plan = await source.plan();
    await source.run(plan, { files: filesFor(client) });
    return newIds;
  });
  await inviteAll(turn, company);
}

/** As `parley import invite` does. She hands each printed link to the right person. */
async function inviteAll(turn: Turn, company: Company): Promise<void> {
  const { account: owner, token } = turn.owner();
  const client = clientOf(company, token);
  for (const waiting of await waitingPeople(client)) {
    const { secret: value } = await inviteWaiting(client, waiting, true);
    const accountId = company.rows.accountByName(waiting.username)?.id ?? 0;
    const { holder: person } = company.factsOf(accountId);
    if (value && person)
      company.secrets.push({ kind: "link", person, accountId, value, issuerId: owner.id });
  }
}

export const IMPORT_STEPS = {
  importRoom: importFromSlack,
  importMembers: importFromSlack,
  importMessages: importFromSlack,
  "invite all who wait": inviteAll,
  "move the team to a second chat": moveToSecondChat,
  async undoImports(turn, company) {
    const { token } = turn.owner();
    const { accountIds, leavers } = company.workspace;
    const gone = [...accountIds].filter(
      ([, id]) => company.isGone(id) && wasImported(company.rows, id),
    );
    for (let isDone = false; !isDone; ) {
      const reply = await company.call("undoImports", {}, token, { isImport: true });
      if (reply === undefined) return;
      isDone = reply.done;
    }
    leavers.clear();
    for (const [person] of gone) leavers.add(person);
  },
  async reassignImported(turn, company) {
    const { token } = turn.owner();
    const holderOf = (id: number) => company.factsOf(id).holder as Person;
    const othersOf = (id: number) =>
      company.accounts.filter(
        (one) => one.id !== id && holderOf(id) && holderOf(one.id) === holderOf(id),
      );
    const { id: accountId } = turn.account(
      (one) => wasImported(company.rows, one.id) && !isInUse(one) && othersOf(one.id).length > 0,
    );
    const { id: receiverId } = turn.of(othersOf(accountId));
    const { accountIds } = company.workspace;
    for (let isDone = false; !isDone; ) {
      const reply = await company.call("reassignImported", { accountId, receiverId }, token, {
        isImport: true,
      });
      if (reply === undefined) return;
      company.audiences.passOn(accountId, receiverId);
      if (accountIds.get(holderOf(accountId)) === accountId)
        accountIds.set(holderOf(accountId), receiverId);
      isDone = reply.done;
    }
  },
  "put a room on legal hold, or lift that": (turn, company) =>
    company.call(
      "setRetention",
      { roomId: turn.room().id, hold: turn.oneIn(2) },
      turn.owner().token,
    ),
} satisfies Record<string, Step>;
