// What a person wants to see of a node's JSON log: changes of role, starts, stops, warnings.
import * as v from "valibot";
import { pc } from "../platform/colours.ts";
import { attempt } from "../platform/errors.ts";
import { ROLE_EVENT } from "../server/role-log.ts";

const lineSchema = v.looseObject({
  level: v.string(),
  msg: v.string(),
  event: v.optional(v.string()),
  reason: v.optional(v.string()),
  source: v.optional(v.string()),
});
type Line = v.InferOutput<typeof lineSchema>;

const roleSchema = v.object({
  role: v.string(),
  leader: v.number(),
  term: v.number(),
  quorum: v.boolean(),
  witness: v.optional(v.boolean(), false),
});

/** Refusals that pass by themselves as nodes start and stop, or that the refused node logs. */
const QUIET_REASONS: ReadonlySet<string> = new Set(["NOT_READY", "SHUTTING_DOWN", "WIPED_DISK"]);

/** Raft's warnings already show as role changes. */
function isQuiet({ reason, source }: Line): boolean {
  return source === "raft" || QUIET_REASONS.has(reason ?? "");
}

/** Reads the output of one process, from its start. */
export class LogReader {
  #hasFollowed = false;
  /** The role that was shown last; the same one in a new term is no change of role. */
  #shown = "";

  /** The sentence to show for a line; undefined = nothing. */
  readable(raw: string): string | undefined {
    const line = attempt(() => v.parse(lineSchema, JSON.parse(raw)));
    // Anything else comes from the runtime, which only reports trouble.
    if (line === undefined) return pc.red(raw);
    if (line.event === ROLE_EVENT) return this.#roleText(line);
    if (line.level === "fatal") return pc.bold(pc.red(`FATAL ${line.msg}`));
    if (line.level === "error") return pc.red(line.msg);
    return line.level === "warn" && !isQuiet(line) ? pc.yellow(line.msg) : undefined;
  }

  #roleText(line: Line): string | undefined {
    const parsed = v.safeParse(roleSchema, line);
    if (!parsed.success) return undefined;
    const { role, leader, term, quorum, witness } = parsed.output;
    const inTerm = pc.dim(`term ${term}`);
    if (role === "leader" && quorum) {
      this.#hasFollowed = true;
      const why = witness ? " (a witness: until a data node is up to date)" : "    ";
      return this.#change(role, `${pc.bold(pc.green("leader"))}${why} ${inTerm}`);
    }
    if (leader !== 0 && quorum) {
      this.#hasFollowed = true;
      return this.#change(`follows n${leader}`, `follows n${leader} ${inTerm}`);
    }
    // A process that has just started looks for its leader; only losing one is news.
    if (!this.#hasFollowed) return undefined;
    const name = role === "candidate" ? "candidate" : "no leader";
    return this.#change(name, `${pc.yellow(name)}  ${inTerm}`);
  }

  #change(role: string, text: string): string | undefined {
    if (role === this.#shown) return undefined;
    this.#shown = role;
    return text;
  }
}
