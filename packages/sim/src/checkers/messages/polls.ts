// Polls, modelled from the log. Each person counts once, with the newest vote that they cast before
// the poll closed. Events, reads and the stored counts must match the model at their revision.
import type { AppliedBatch, CommittedEntry } from "@parley/chat";
import { Event, type Poll, type VoteRequest } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Answer, Checker, FinalState, Report } from "../../observer.ts";
import { type AppliedCommand, FirstApplied, sentBy } from "../shared/first-applied.ts";
import { asOf, type Since } from "../shared/timelines.ts";

const PROPERTY = "polls";

interface Vote {
  readonly options: readonly number[];
  readonly requestId: string;
}

interface Model {
  readonly created: Poll;
  isClosed: boolean;
  /** By account. */
  readonly votes: Map<number, Since<Vote>[]>;
}

/** Of any option, unless one is named. */
function votersAt({ votes }: Model, revision: number, option?: number): number[] {
  const isWanted = (one: number) => one === (option ?? one);
  return [...votes]
    .flatMap(([id, all]) => (asOf(all, revision)?.options.some(isWanted) ? id : []))
    .sort((x, y) => x - y);
}

export class Polls implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #first = new FirstApplied();
  /** By "room seq", and by the question, which the workload never repeats. */
  readonly #polls = new Map<string, Model>();

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const one of this.#first.of(batch, entries)) {
      const { op } = one.command;
      const sent = op?.$case === "send" && op.value.poll ? sentBy(one) : undefined;
      if (sent?.poll) {
        const model: Model = { created: sent.poll, isClosed: false, votes: new Map() };
        this.#polls.set(`${sent.roomId} ${sent.seq}`, model).set(sent.poll.question, model);
      }
      if (op?.$case !== "vote" && op?.$case !== "closePoll") continue;
      const model = this.#polls.get(`${op.value.roomId} ${op.value.seq}`);
      if (model === undefined) continue;
      if (op.$case === "vote") this.#judgeVote(model, one, op.value);
      else model.isClosed ||= one.applied.outcome.kind === "ok";
      this.#judgeEvents(one);
    }
  }

  #judgeVote(model: Model, entry: AppliedCommand, { options, baseRevision }: VoteRequest): void {
    const { accountId, requestId } = entry.command;
    const { index, outcome } = entry.applied;
    const earlier = model.votes.get(accountId) ?? [];
    if (earlier.some(({ value }) => value.requestId === requestId)) {
      this.#coverage.add("votes-repeated");
      return;
    }
    const isClosed = model.isClosed || entry.dateMs >= (model.created.closesAtMs || Infinity);
    const last = earlier.at(-1);
    const isUnseen = last !== undefined && last.revision > baseRevision;
    if (outcome.kind !== "refused") {
      if (isClosed) this.#fail(`entry ${index} votes in a closed poll`);
      if (isUnseen && last.value.requestId > requestId)
        this.#fail(`entry ${index} undoes a newer vote`);
      model.votes.set(accountId, [...earlier, { revision: index, value: { options, requestId } }]);
      this.#coverage.add("votes");
    } else if (outcome.error.reason === "POLL_CLOSED") {
      if (!isClosed) this.#fail(`entry ${index} finds an open poll closed`);
      this.#coverage.add("votes-after-closing");
    } else if (outcome.error.reason === "VERSION_CONFLICT") {
      if (!isUnseen) this.#fail(`entry ${index} is refused, though no vote has overtaken it`);
      this.#coverage.add("votes-overtaken");
    }
  }

  #judgeEvents({ command, applied: { index, deliveries } }: AppliedCommand): void {
    for (const { audience, event: bytes } of deliveries) {
      const { event } = Event.decode(bytes);
      if (event?.$case === "messageChanged") this.#judgeCounts("an event", event.value.poll, index);
      const isForVoter = audience.kind === "account" && audience.accountId === command.accountId;
      if (event?.$case === "ownVote" && !isForVoter)
        this.#fail(`entry ${index} tells others a vote`);
    }
  }

  /** The workload asks only for the voters of option 1. */
  onAnswer(client: string, accountId: number, { name, response }: Answer): void {
    if (name !== "getPoll") return;
    const { poll, ownOptions, voterIds, revision } = response;
    const model = this.#polls.get(poll?.question ?? "");
    this.#judgeCounts(client, poll, revision);
    const own = asOf(model?.votes.get(accountId) ?? [], revision)?.options ?? [];
    if (`${ownOptions}` !== `${own}`) this.#fail(`${client} chose ${own}, and reads ${ownOptions}`);
    const named = model?.created.anonymous === false ? votersAt(model, revision, 1) : [];
    if (voterIds.length > 0 && `${voterIds}` !== `${named}`)
      this.#fail(`${client} is told the voters ${voterIds} instead of "${named}"`);
  }

  atEnd({ nodes }: FinalState): void {
    for (const { nodeId, rooms } of nodes) {
      for (const { poll } of [...rooms.values()].flat())
        this.#judgeCounts(`node ${nodeId}`, poll, Infinity);
    }
  }

  #judgeCounts(where: string, poll: Poll | undefined, revision: number): void {
    if (poll === undefined) return;
    const model = this.#polls.get(poll.question);
    const countOf = (option?: number) => model && votersAt(model, revision, option).length;
    const due = `${poll.options.map((_, at) => countOf(at + 1))} of ${countOf()}`;
    const shown = `${poll.options.map(({ count }) => count)} of ${poll.voterCount}`;
    if (shown !== due) this.#fail(`${where} counts ${shown} in "${poll.question}", and not ${due}`);
  }

  #fail(detail: string): void {
    this.#report({ property: PROPERTY, detail });
  }
}
