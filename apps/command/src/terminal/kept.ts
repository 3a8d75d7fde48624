// The bell setting and drafts, saved on this machine where possible.
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Notify } from "@parley/client";
import { attempt } from "@parley/platform/errors";
import { LIMITS } from "@parley/protocol";
import { keepState, stateFolder } from "../connect/state-folder.ts";

/** "default" follows the account's level. */
export type BellChoice = Notify | "default";
export const NOTIFY: readonly BellChoice[] = ["none", "mentions", "all", "default"];

function load(path: string): unknown {
  return attempt(() => JSON.parse(readFileSync(path, "utf8")));
}

const notifyPath = () => join(stateFolder(), "notify.json");

export function notifyChoice(): BellChoice {
  const saved = load(notifyPath());
  return NOTIFY.find((one) => one === saved) ?? "default";
}

export function saveNotifyChoice(choice: BellChoice): void {
  keepState(notifyPath(), JSON.stringify(choice));
}

/** `key` names the cluster and the account. */
const draftPath = (key: string) => join(stateFolder(), "drafts", `${encodeURIComponent(key)}.json`);

/** Taking the draft removes it, so that two chats can't both send it. */
export function takeDraft(key: string): string {
  const saved = load(draftPath(key));
  attempt(() => rmSync(draftPath(key), { force: true }));
  return typeof saved === "string" ? saved : "";
}

export function saveDraft(key: string, draft: string): void {
  if (draft === "") return;
  keepState(draftPath(key), JSON.stringify(draft.slice(0, LIMITS.bodyBytesMax)));
}
