import type { Event } from "@parley/protocol";

/** Where a feature's state gets its events, usually a `ChatSync`. Both return how to stop. */
export interface EventFeed {
  /** Delivers each event once, in order (P5). */
  onEvents(listener: (events: readonly Event[]) => void): () => void;
  /** Events were skipped, so whatever was built from them must be loaded again. */
  onReset(listener: () => void): () => void;
  /** A reset is on its way, so whatever is loaded now would be loaded again. */
  readonly isReloading?: boolean;
}
