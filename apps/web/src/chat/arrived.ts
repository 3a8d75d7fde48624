// A draft's uploaded files outlive the page, like its text. Each page stores them under an id whose
// Web Lock it holds. Another page adopts them once that lock is free.
import { LIMITS, newSecret, type OutboxFile } from "@parley/client/browser";
import { draftKey, keptKeys, keptValue, roomsOfDrafts, write } from "./local-storage.ts";

export interface ArrivedFile extends OutboxFile {
  /** When the upload began. Servers drop unsent files a day later. */
  readonly atMs: number;
}

export interface ArrivedStore {
  /** Calls `take`, now or shortly, with the files that closed pages left behind. */
  load(take: (files: readonly ArrivedFile[]) => void): void;
  save(files: readonly ArrivedFile[]): void;
}

interface LoadedPage {
  readonly id: string;
  /** Undefined over plain HTTP. Then every page takes whatever it finds. */
  readonly locks: LockManager | undefined;
}

/** On a reload, the old page releases its lock only after the new one has started. */
const GOING_MS = 2_000;

let ownPage: LoadedPage | undefined;

/** Holds a lock for the page's lifetime, so that other pages know it is open. */
export function loadedPage(locks: LockManager | undefined): LoadedPage {
  const id = newSecret();
  locks?.request(lockOf(id), () => new Promise(() => {})).catch(() => {});
  return { id, locks };
}

function lockOf(pageId: string): string {
  return `parley:page:${pageId}`;
}

/** Asks without a timeout first: on a busy page, the timer can beat the grant of a free lock. */
async function ifGone(locks: LockManager, pageId: string, claim: () => void): Promise<void> {
  const name = lockOf(pageId);
  await locks.request(name, { ifAvailable: true }, (lock) =>
    lock === null ? locks.request(name, { signal: AbortSignal.timeout(GOING_MS) }, claim) : claim(),
  );
}

function thisPage(): LoadedPage {
  ownPage ??= loadedPage(globalThis.navigator?.locks);
  return ownPage;
}

export function arrivedStore(
  scope: string,
  roomId: number,
  threadRootSeq: number,
  page: LoadedPage = thisPage(),
): ArrivedStore {
  const prefix = `${draftKey(scope, roomId, threadRootSeq)}:files:`;
  return {
    load: (take) => {
      for (const key of keptKeys(prefix)) {
        const claim = () => {
          const files = freshFiles(keptValue(key));
          write(key, undefined);
          if (files.length > 0) take(files);
        };
        const { id, locks } = page;
        const ownerId = key.slice(prefix.length);
        if (locks === undefined || ownerId === id) claim();
        else {
          ifGone(locks, ownerId, claim).catch((cause: unknown) => {
            // If the browser blocks locks, no page holds one.
            if (cause instanceof Error && cause.name === "SecurityError") claim();
          });
        }
      }
    },
    save: (files) => {
      write(`${prefix}${page.id}`, files.length === 0 ? undefined : JSON.stringify(files));
    },
  };
}

/** Of all drafts, in all tabs. */
export function keptFiles(scope: string): readonly ArrivedFile[] {
  return roomsOfDrafts(scope)
    .flatMap((roomId) => keptKeys(`${draftKey(scope, roomId, 0)}:`))
    .filter((key) => key.includes(":files:"))
    .flatMap((key) => freshFiles(keptValue(key)));
}

function freshFiles(kept: unknown): readonly ArrivedFile[] {
  const isFresh = ({ atMs }: ArrivedFile) => Date.now() - atMs < LIMITS.unsentFileTtlMs;
  return Array.isArray(kept) ? kept.filter(isFile).filter(isFresh) : [];
}

function isFile(value: unknown): value is ArrivedFile {
  const { clientFileId, name, size, atMs } = (value ?? {}) as Partial<ArrivedFile>;
  return (
    typeof clientFileId === "string" &&
    typeof name === "string" &&
    typeof size === "number" &&
    typeof atMs === "number"
  );
}
