// A catalog says which file has which commands. So a command loads only its own file, and the help
// can group the commands by task.
import type { Command } from "commander";
import { addCommands, type Commands } from "./entry.ts";

export interface CommandFile {
  readonly commands: Commands;
}

/** From a heading of the help to its files, each with the names of its commands. */
export type Catalog<File extends CommandFile = CommandFile> = Readonly<
  Record<string, readonly (readonly [names: string, load: () => Promise<File>])[]>
>;

/** Adds the file that has the command `name`. If none has, it adds all, as the help needs. */
export async function addFromCatalog(program: Command, catalog: Catalog, name = ""): Promise<void> {
  const all = Object.entries(catalog).flatMap(([task, files]) =>
    files.map(([names, load]) => ({ task, names: names.split(" "), load })),
  );
  const found = all.find(({ names }) => names.includes(name));
  for (const { task, load } of found === undefined ? all : [found]) {
    addCommands(program.commandsGroup(`${task}:`), (await load()).commands);
  }
}
