// Real shells load the scripts, and say what they would offer.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { completionScript, SHELLS } from "@parley/command/completion";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildProgram } from "./program.ts";

/** Each prints the offers for `line`, one a line. Zsh needs a terminal, which zpty gives it. */
const ASK = {
  bash: (line: string) => `. ./script; COMP_WORDS=(${line.replace(/ $/, ' ""')})
    COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _parley parley "\${COMP_WORDS[-1]}"
    printf '%s\\n' "\${COMPREPLY[@]}"`,
  zsh: (line: string) => `zmodload zsh/zpty; zpty shell zsh -f
    zpty -w shell 'autoload -Uz compinit; compinit -u -D; . ./script'
    zpty -w shell 'compadd() { local -a found; builtin compadd -O found "$@"; print -l -- $found >offers; print "$((6 * 7)) done"; }'
    zpty -w -n shell $'${line}\\t'
    zpty -r -m shell seen '*42 done*'; zpty -d shell; cat offers`,
  fish: (line: string) => `source ./script; complete -C "${line}"`,
};

describe.for(SHELLS)("completion in %s", (shell) => {
  const folder = mkdtempSync(join(tmpdir(), "parley-completion-"));
  const isMissing = spawnSync(shell, ["-c", ""]).error !== undefined;
  beforeAll(async () =>
    writeFileSync(join(folder, "script"), completionScript(await buildProgram(), shell)),
  );
  afterAll(() => rmSync(folder, { recursive: true }));

  test.for([
    ["parley ro", "room"],
    ["parley room un", "unarchive unmute unstar"],
    ["parley room create attic --p", "--password --private"],
    ["parley team --second-factor ", "admins everybody nobody"],
    ["parley team --json reg", "registration"],
    ["parley team registration ", "closed invite-only open"],
  ] as const)("`%s` offers %s", ([line, offers], { skip }) => {
    skip(isMissing, `${shell} is not installed`);
    const env = { PATH: process.env.PATH, HOME: folder, TERM: "dumb" };
    const options = { cwd: folder, env, encoding: "utf8", timeout: 60_000 } as const;
    const printed = execFileSync(shell, ["-c", ASK[shell](line)], options);
    expect(printed.trim().split("\n").sort().join(" ")).toBe(offers);
  });
});
