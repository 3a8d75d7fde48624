// Search returns exactly the matches that the searcher may see at the response's revision. The
// expected result is built from applied events and membership changes.
import type { AppliedBatch, AppliedEntry, CommittedEntry } from "@parley/chat";
import { type Command, Event, type Message } from "@parley/protocol";
import type { Checker, Operation, Outcome, Report, Sought } from "../../observer.ts";
import { commandOf } from "../shared/first-applied.ts";
import { asOf, type Since } from "../shared/timelines.ts";
import type { Visibility } from "./hidden-history.ts";

const PROPERTY = "search";
const NO_COMMAND = new Uint8Array(0);
const BEGINNING_LENGTH_MIN = 2;

/** A message, and the words of its body in lower case. */
interface Searched extends Message {
  readonly words: ReadonlySet<string>;
}

export class Search implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #visibility: Visibility;
  #appliedIndex = 0;
  /** By id, in ascending order: each message's states. */
  readonly #messages = new Map<number, Since<Searched>[]>();
  /** By room, then account: whether it was a member. */
  readonly #members = new Map<number, Map<number, Since<boolean>[]>>();
  readonly #deletedRooms = new Map<number, number>();
  /** Answers that had hits in them. */
  withHits = 0;
  /** Searches that rightly omitted hidden or deleted matches. */
  withHidden = 0;

  /** This checker feeds the applied entries to `visibility`. */
  constructor(report: Report, visibility: Visibility) {
    this.#report = report;
    this.#visibility = visibility;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const [at, entry] of batch.entries.entries()) {
      // Each node applies it; the first one counts, and State Machine Safety compares the others.
      if (entry.index !== this.#appliedIndex + 1) continue;
      this.#appliedIndex = entry.index;
      const command = entries[at]?.command ?? NO_COMMAND;
      this.#follow(entry, command.length === 0 ? undefined : commandOf(command));
    }
  }

  onOutcome({ client, accountId, kind }: Operation, outcome: Outcome): void {
    if (kind.kind !== "search" || outcome.kind !== "read") return;
    const { revision } = outcome;
    if (revision > this.#appliedIndex) {
      this.#fail(client, kind.query, `answers revision ${revision}, which nobody has applied`);
      return;
    }
    const due: Message[] = [];
    let hidden = 0;
    for (const states of [...this.#messages.values()].reverse()) {
      const message = asOf(states, revision);
      const first = states[0]?.value;
      if (message === undefined || first === undefined || !fits(first, kind.sought)) {
        if (message === undefined || message.deleted || !fits(message, kind.sought)) continue;
      }
      const isSeen = this.#maySee(accountId, message, revision);
      if (isSeen && !message.deleted && fits(message, kind.sought)) due.push(message);
      else hidden += 1;
    }
    if (outcome.messages.length > 0) this.withHits += 1;
    if (hidden > 0) this.withHidden += 1;
    const found = outcome.messages.map(shown);
    const expected = due.slice(0, kind.sought.pageSize).map(shown);
    if (found.join("\n") === expected.join("\n")) return;
    const surplus = found.filter((one) => !expected.includes(one));
    const missing = expected.filter((one) => !found.includes(one));
    this.#fail(
      client,
      kind.query,
      `as of ${revision} finds ${surplus.join(", ") || "nothing more"} and lacks ${missing.join(", ") || "nothing"}, or has another order`,
    );
  }

  #follow(entry: AppliedEntry, command: Command | undefined): void {
    const { index, changes, deliveries } = entry;
    const said: Message[] = [];
    for (const change of changes) {
      if (change.kind === "member" || change.kind === "member-removed") {
        const accounts = getOrMake(this.#members, change.roomId, () => new Map());
        const states = getOrMake(accounts, change.accountId, (): Since<boolean>[] => []);
        states.push({ revision: index, value: change.kind === "member" });
      } else if (change.kind === "room" && change.deleted) {
        this.#deletedRooms.set(change.roomId, index);
      }
    }
    for (const { event: bytes } of deliveries) {
      const { event } = Event.decode(bytes);
      if (event?.$case !== "message" && event?.$case !== "messageChanged") continue;
      if (event.$case === "message") said.push(event.value);
      const states = getOrMake(this.#messages, event.value.id, (): Since<Searched>[] => []);
      const { body, exact } = event.value;
      const seen = exact ? body.replaceAll("**", "") : body;
      const words = new Set(seen.toLowerCase().split(/[^\p{L}\p{N}]+/u));
      states.push({ revision: index, value: { ...event.value, words } });
    }
    this.#visibility.follow(entry, command, said);
  }

  #maySee(accountId: number, { roomId, seq }: Message, revision: number): boolean {
    if (seq <= this.#visibility.historyFloor(accountId, roomId, revision)) return false;
    if ((this.#deletedRooms.get(roomId) ?? Number.POSITIVE_INFINITY) <= revision) return false;
    const states = this.#members.get(roomId)?.get(accountId) ?? [];
    return asOf(states, revision) === true;
  }

  #fail(client: string, query: string, detail: string): void {
    this.#report({ property: PROPERTY, detail: `${client}: the search for ${query} ${detail}` });
  }
}

function fits(message: Searched, { words, authorId }: Sought): boolean {
  if (authorId !== 0 && message.authorId !== authorId) return false;
  return words.every((word, at) => {
    if (message.words.has(word)) return true;
    if (at < words.length - 1 || word.length < BEGINNING_LENGTH_MIN) return false;
    return [...message.words].some((other) => other.startsWith(word));
  });
}

function shown({ roomId, seq, id, body, version }: Message): string {
  return `${id} (room ${roomId} seq ${seq}, version ${version}: ${body})`;
}

function getOrMake<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}
