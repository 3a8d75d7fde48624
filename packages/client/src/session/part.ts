import type { Clock } from "../ports.ts";
import type { Session } from "./session.ts";

/** One subject of the client. Parts reach the shared state, and each other, through the session. */
export abstract class Part {
  protected readonly session: Session;
  protected readonly clock: Clock;

  constructor(session: Session) {
    this.session = session;
    this.clock = session.clock;
  }
}
