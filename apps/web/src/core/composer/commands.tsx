// Runs slash commands. All but /help come from the features.

import { COMMAND_SYNTAX, typedCommand } from "@parley/client/browser";
import { type Closable, Modal } from "../../ui/modal.tsx";
import { added, loadLaterAdditions, useAdded } from "../additions.tsx";
import type { Command, CommandContext } from "../feature.ts";
import type { Note } from "./draft.ts";
import { type PlainKey, t } from "./later-texts.ts";

/** How /help shows the arguments. */
const ARGUMENTS: Partial<Record<Command["syntax"], PlainKey>> = {
  off: "args.off",
  name: "args.name",
  newRoom: "args.newRoom",
  text: "args.text",
  person: "args.person",
  peopleText: "args.peopleText",
  status: "args.status",
};
const ECHOED_MAX = 40;

const HELP: Command = {
  rank: 0,
  name: "help",
  syntax: "none",
  about: t("command.help"),
  run: ({ open }) => open(Help, { isOfRoom: true }),
};

export const useCommands = (): readonly Command[] => [HELP, ...useAdded("commands")];

export function usageOf({ name, syntax }: Command): string {
  const args = ARGUMENTS[syntax];
  return args ? `/${name} ${t(args)}` : `/${name}`;
}

/** Rejects if the servers refuse it. */
export async function runCommand(line: string, context: CommandContext): Promise<Note> {
  await loadLaterAdditions();
  const { word, name, rest } = typedCommand(line);
  const found = [HELP, ...added("commands")].find((one) => one.name === name);
  const args = found && COMMAND_SYNTAX[found.syntax].exec(rest);
  if (!found || !args) {
    const text = found
      ? t("command.usage", { usage: usageOf(found) })
      : t("command.unknown", { word: `/${word}`.slice(0, ECHOED_MAX) });
    return { kind: "unknownCommand", text };
  }
  const result = await found.run(context, ...args.slice(1).map((arg = "") => arg));
  return { kind: "done", text: typeof result === "string" ? result : "" };
}

function Help({ onClose }: Closable) {
  const commands = useCommands();
  return (
    <Modal title={t("command.title")} onClose={onClose}>
      <dl className="commands">
        {commands.map((one) => (
          <div key={one.name}>
            <dt dir="ltr">{usageOf(one)}</dt>
            <dd className="soft">{one.about}</dd>
          </div>
        ))}
      </dl>
      <small>{t("command.escape")}</small>
    </Modal>
  );
}
