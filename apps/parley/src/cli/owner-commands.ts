// The subcommands of `parley accounts`, all for the instance's owner.
import { LIMITS } from "@parley/protocol";
import { givenPath } from "../config/paths.ts";
import { UNIT_MS, wholeNumber } from "./arguments.ts";
import { argument, type Commands, flag, option, YES } from "./entry.ts";
import { ACCOUNT, signedIn, unconnected } from "./kinds.ts";
import { ask, isInteractive } from "./prompt.ts";
import { UsageError } from "./usage-error.ts";

export const ownerCommands: Commands = {
  import: unconnected({
    help: "create accounts from a CSV file, and print a link for each person",
    takes: {
      file: argument("<file>", "with usernames, names or emails; - for standard input", givenPath),
      out: option("--out <file>", "add the links to this private CSV file instead", givenPath),
      links: option("--links <kind>", "invite: people register themselves, by one shared link")
        .oneOf(["password", "invite"])
        .or("password"),
      days: option(
        "--days <n>",
        "how long the links last",
        wholeNumber(1, LIMITS.firstLinkTtlMsMax / UNIT_MS.d),
      ).or(LIMITS.firstLinkTtlMsDefault / UNIT_MS.d),
      renew: flag("--renew", "replace the links of those who have not set a password yet"),
      dryRun: flag("--dry-run", "only show how the file is read"),
    },
    async run(flags) {
      const { importPeople } = await import("./people-import.ts");
      await importPeople(flags);
    },
  }),

  deactivate: activation(false, "sign somebody out and keep them out; their messages stay"),
  reactivate: activation(true, "let somebody sign in again"),

  "transfer-ownership": signedIn({
    help: "make somebody else the instance's owner",
    takes: { account: ACCOUNT, yes: YES },
    async run({ account, yes }, { call, print }) {
      if (!yes) {
        const warning = `Only ${account} will be able to give the instance back.`;
        if (!isInteractive()) throw new UsageError(`${warning} Say --yes to go on.`);
        const typed = await ask(`${warning} Type ${account} to go on: `);
        if (typed !== account) throw new UsageError("Nothing was changed.");
      }
      const reply = await call("transferOwnership", { username: account });
      print(reply, [
        `${account} now owns this instance. Unused password links no longer work.`,
        `To replace imported ones, ${account} runs \`parley accounts import <file> --renew\`.`,
      ]);
    },
  }),
};

function activation(active: boolean, help: string) {
  return signedIn({
    help,
    takes: { account: ACCOUNT },
    async run({ account }, { call, print }) {
      const reply = await call("setAccountActive", { username: account, active });
      print(reply, `${account} is ${active ? "active" : "deactivated and signed out"}.`);
    },
  });
}
