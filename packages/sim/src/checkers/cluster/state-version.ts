// Rolling upgrades: the state version only rises, and a feature that was served once is never
// refused as too new. A server that meets an unknown command stops, so that needs no checker.
import type { AppliedBatch } from "@parley/chat";
import type { CallName } from "@parley/client";
import type { Coverage, CoverageName } from "../../coverage.ts";
import type { Checker, Operation, Outcome, Report } from "../../observer.ts";

const PROPERTY = "rolling upgrade";

/** Operations added after state version 1, with their coverage names. */
const LATER: { readonly [N in CallName]?: CoverageName } = {
  edit: "edits",
  react: "reactions",
  pin: "pins",
  setAvatar: "avatars",
  setStatus: "statuses",
  saveMessage: "messages-saved",
  openGroup: "groups",
  followThread: "threads-followed",
  setRegistration: "registration-modes",
  createInvite: "invites",
  setRoomPreference: "room-preferences",
  setReadReceipts: "receipts-hidden",
  muteMember: "members-muted",
  upload: "file-pieces-uploaded",
  markActivityRead: "notices-read",
  markSeen: "messages-marked-seen",
  markThreadUnread: "replies-marked-unread",
  updateSidebar: "sidebars-arranged",
  saveSection: "sections-saved",
  closeConversation: "conversations-closed",
  setNotifications: "notifications-set",
  setRoomNotifications: "room-levels-set",
  setProfileDetails: "profile-details-set",
  setPinning: "pinning-set",
};

/** These fields came a release after their operation, so each is a feature of its own. */
const LATER_FIELDS = ["quietDays", "pausedUntilMs", "language", "exact"];

function featureOf(name: string, fields: object = {}): string {
  return [name, ...LATER_FIELDS.filter((field) => field in fields)].join(" with ");
}

export class StateVersion implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #coverage: Coverage;
  /** The entries that raised each member's version, oldest first, by raft id. */
  readonly #raises = new Map<number, { index: number; stateVersion: number }[]>();
  /** When the first of each was acknowledged. */
  readonly #servedAt = new Map<string, number>();

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  onApplied(nodeId: number, { entries }: AppliedBatch): void {
    for (const { index, changes } of entries) {
      for (const change of changes) {
        if (change.kind !== "state-version") continue;
        const known = this.#raises.get(nodeId) ?? [];
        // A chat file that was rolled back or lost applies its entries again.
        const earlier = known.filter((raise) => raise.index < index);
        const before = earlier.at(-1)?.stateVersion ?? 0;
        if (change.stateVersion < before) {
          this.#violated(`entry ${index} lowers the version from ${before} on ${nodeId}`);
        }
        if (known.length === 0) this.#coverage.add("state-versions-raised");
        this.#raises.set(nodeId, [...earlier, { index, stateVersion: change.stateVersion }]);
      }
    }
  }

  onOutcome({ kind, invokedAt, client }: Operation, outcome: Outcome, at: number): void {
    const counted = kind.kind === "write" ? LATER[kind.name] : undefined;
    if (counted === undefined || kind.kind !== "write") return;
    const feature = featureOf(kind.name, kind.fields);
    const servedAt = this.#servedAt.get(feature) ?? Number.POSITIVE_INFINITY;
    if (outcome.kind === "written") {
      this.#coverage.add(counted);
      this.#servedAt.set(feature, Math.min(servedAt, at));
    } else if (outcome.kind === "refused" && outcome.reason === "NOT_YET_SUPPORTED") {
      this.#coverage.add("writes-refused-as-too-new");
      if (invokedAt > servedAt) {
        this.#violated(`${client} is refused ${feature}, after somebody was served it`);
      }
    }
  }

  #violated(detail: string): void {
    this.#report({ property: PROPERTY, detail });
  }
}
