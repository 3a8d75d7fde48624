// Failures of the browser's storage.
import { ParleyError } from "@parley/protocol";

/** STORAGE_FULL when there is no room, otherwise STORAGE_UNAVAILABLE; a ParleyError as it is. */
export function storageError(cause: unknown): ParleyError {
  if (cause instanceof ParleyError) return cause;
  const name = cause instanceof Error ? cause.name : "";
  const detail = cause instanceof Error ? cause.message : String(cause);
  if (name === "QuotaExceededError") {
    return new ParleyError("STORAGE_FULL", `this browser's storage is full: ${detail}`);
  }
  const message = `this browser doesn't let the page store data: ${detail}`;
  return new ParleyError("STORAGE_UNAVAILABLE", message);
}

/** Runs `action`, and turns any failure into a `storageError`. */
export async function guarded<T>(action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (cause) {
    throw storageError(cause);
  }
}

type Transaction = { abort(): void; readonly done: Promise<void> };

/** Commits all of the steps or none. A full disk is the transaction's error, not the step's. */
export async function atomically(transaction: Transaction, steps: Promise<void>): Promise<void> {
  const ended = transaction.done.catch((reason: unknown) => reason);
  try {
    await steps;
  } catch (cause) {
    abort(transaction);
    const end = await ended;
    throw end instanceof Error && end.name !== "AbortError" ? end : cause;
  }
  await transaction.done;
}

/**
 * WebKit freezes a page that it keeps for Back, even within a transaction. That one would never
 * end, and every later page would wait for it. So it is aborted first.
 */
export function untilFrozen<T extends Transaction>(transaction: T): T {
  const onHide = ({ persisted }: PageTransitionEvent) => persisted && abort(transaction);
  const forget = () => globalThis.removeEventListener?.("pagehide", onHide);
  globalThis.addEventListener?.("pagehide", onHide);
  transaction.done.then(forget, forget);
  return transaction;
}

function abort(transaction: Transaction): void {
  try {
    transaction.abort();
  } catch {
    // It has ended, or is committing.
  }
}
