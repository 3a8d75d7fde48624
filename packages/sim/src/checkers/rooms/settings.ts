// The sidebar, notifications, profiles and who may pin, modelled from the commands. A read gives
// what was last set as of its revision, so by P4 nothing older than what its client was told.
import type { AppliedBatch, CommittedEntry } from "@parley/chat";
import { type Command, LEVELS, RoomRole, RoomVisibility } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Answer, Checker, Report } from "../../observer.ts";
import { type AppliedCommand, FirstApplied } from "../shared/first-applied.ts";
import { Timelines } from "../shared/timelines.ts";

const PROPERTY = "settings";

/** By name. An undefined one is unchanged, and false, 0 and "" all stand for unset. */
type Fields = Readonly<Record<string, string | number | boolean | undefined>>;

export class Settings implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #first = new FirstApplied();
  /** Commands already applied. A retry changes nothing. */
  readonly #done = new Set<string>();
  /** By "subject: name". */
  readonly #values = new Timelines<Fields[string]>();
  /** As "account room". */
  readonly #ordinaryMembers = new Set<string>();
  readonly #directRooms = new Set<number>();
  /** As names of fields. The level of a deleted room may stay listed for a while. */
  readonly #deletedRooms = new Set<string>();

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const entry of this.#first.of(batch, entries)) {
      const { command, applied } = entry;
      this.#followChanges(entry);
      const key = `${command.accountId} ${command.requestId}`;
      if (applied.outcome.kind !== "ok" || this.#done.has(key)) continue;
      this.#done.add(key);
      this.#follow(command, applied.index);
    }
  }

  #followChanges({ applied: { index, changes } }: AppliedCommand): void {
    for (const change of changes) {
      if (change.kind === "room") {
        const { roomId, visibility, deleted } = change;
        if (visibility === RoomVisibility.ROOM_VISIBILITY_DIRECT) this.#directRooms.add(roomId);
        if (deleted) this.#deletedRooms.add(`${roomId}`);
      } else if (change.kind === "member") {
        const key = `${change.accountId} ${change.roomId}`;
        if (change.role === RoomRole.ROOM_ROLE_MEMBER) this.#ordinaryMembers.add(key);
        else this.#ordinaryMembers.delete(key);
      } else if (change.kind === "member-removed") {
        this.#set(`notifications of ${change.accountId}`, index, { [change.roomId]: 0 });
      }
    }
  }

  #follow({ op, accountId }: Command, index: number): void {
    const notifications = `notifications of ${accountId}`;
    if (op?.$case === "updateSidebar") {
      const { requestId: _, ...choices } = op.value;
      this.#set(`sidebar of ${accountId}`, index, choices);
    } else if (op?.$case === "closeConversation") {
      this.#set(`sidebar of ${accountId}`, index, { [op.value.roomId]: op.value.seq });
    } else if (op?.$case === "saveSection") {
      const { sectionId, name } = op.value;
      this.#set(`sidebar of ${accountId}`, index, { [`section ${sectionId || index}`]: name });
    } else if (op?.$case === "deleteSection") {
      this.#set(`sidebar of ${accountId}`, index, { [`section ${op.value.sectionId}`]: "" });
    } else if (op?.$case === "setAway") {
      this.#set(`account ${accountId}`, index, { away: op.value.away });
    } else if (op?.$case === "setNotifications") {
      const { level, keywords, clearKeywords, quietDays, pausedUntilMs } = op.value;
      const words = keywords.length > 0 || clearKeywords ? keywords.join() : undefined;
      this.#set(notifications, index, { level, keywords: words, pausedUntilMs });
      this.#set(notifications, index, { days: quietDays?.days.join() });
      this.#set(`account ${accountId}`, index, { pausedUntilMs });
    } else if (op?.$case === "setRoomNotifications") {
      this.#set(notifications, index, { [op.value.roomId]: op.value.level });
    } else if (op?.$case === "setRoomPreference" && op.value.muted === false) {
      const level = Number(this.#values.at(`${notifications}: ${op.value.roomId}`, index));
      if (level >= LEVELS.mentions) this.#set(notifications, index, { [op.value.roomId]: 0 });
    } else if (op?.$case === "setProfileDetails") {
      const { jobTitle, timeZone, language } = op.value;
      this.#set(`profile of ${accountId}`, index, { jobTitle, timeZone, language });
    } else if (op?.$case === "setPinning") {
      this.#set(`room ${op.value.roomId}`, index, { membersPin: op.value.membersPin });
    } else if (op?.$case === "pin") this.#pinned(accountId, op.value.roomId, index);
  }

  #pinned(accountId: number, roomId: number, index: number): void {
    if (this.#directRooms.has(roomId) || !this.#ordinaryMembers.has(`${accountId} ${roomId}`))
      return;
    this.#coverage.add("pins-of-members");
    if (this.#values.at(`room ${roomId}: membersPin`, index)) return;
    this.#say(`account ${accountId} pins in room ${roomId} at ${index}, and may not`);
  }

  /** The workload asks only for the caller's own profile. */
  onAnswer(_client: string, accountId: number, { name, response }: Answer): void {
    if (name === "getSidebar") {
      const { closed = [], own, ...choices } = response.sidebar ?? {};
      const seqs = Object.fromEntries(closed.map(({ roomId, seq }) => [roomId, seq]));
      const names = Object.fromEntries(
        own?.sections.map((one) => [`section ${one.id}`, one.name]) ?? [],
      );
      this.#compare(`sidebar of ${accountId}`, response.revision, {
        ...choices,
        ...seqs,
        ...names,
      });
    } else if (name === "getAccount" && response.account !== undefined) {
      const { id, away, pausedUntilMs } = response.account;
      this.#compare(`account ${id}`, response.revision, { away, pausedUntilMs });
    } else if (name === "getNotifications") {
      const {
        level,
        keywords = [],
        rooms = [],
        quietDays,
        pausedUntilMs,
      } = response.settings ?? {};
      const levels = Object.fromEntries(rooms.map((one) => [one.roomId, one.level]));
      const told = {
        level,
        keywords: keywords.join(),
        days: quietDays?.days.join(),
        pausedUntilMs,
        ...levels,
      };
      this.#compare(`notifications of ${accountId}`, response.revision, told);
    } else if (name === "getProfileDetails") {
      const { jobTitle, timeZone, language = "", revision } = response;
      this.#compare(`profile of ${accountId}`, revision, { jobTitle, timeZone, language });
    } else if (name === "listRooms") {
      for (const { id, membersPin } of response.rooms)
        this.#compare(`room ${id}`, response.revision, { membersPin });
    }
  }

  #set(subject: string, revision: number, fields: Fields): void {
    for (const [name, value] of Object.entries(fields))
      if (value !== undefined) this.#values.set(`${subject}: ${name}`, revision, value);
  }

  #compare(subject: string, revision: number, told: Fields): void {
    const prefix = `${subject}: `;
    const known = this.#values.keysFrom(prefix).map((key) => key.slice(prefix.length));
    for (const name of new Set([...known, ...Object.keys(told)])) {
      const due = this.#values.at(prefix + name, revision) || "unset";
      const value = told[name] || "unset";
      if (due !== "unset") this.#coverage.add("settings-read-back");
      if (value === due || this.#deletedRooms.has(name)) continue;
      this.#say(`${prefix}${name} is read as ${value} at ${revision}, and is ${due}`);
    }
  }

  #say(detail: string): void {
    this.#report({ property: PROPERTY, detail });
  }
}
