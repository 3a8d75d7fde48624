// One end of a virtual connection: what its process can do with it, and is told of it.
import type { Pipe } from "./pipe.ts";
import type { VirtualProcess } from "./process.ts";

/** How a connection ended for one of its ends. */
export type ConnectionEnd = "closed" | "refused" | "timeout";

export interface ConnectionEvents {
  onOpen(): void;
  onFrame(bytes: Uint8Array): void;
  /** Once, last. */
  onEnd(end: ConnectionEnd, detail: string): void;
  onDrain(): void;
}

/** One end of a connection, as the process on it sees it. */
export interface Connection {
  readonly remote: string;
  /** False = the backlog is full, or the connection is over, and the frame is dropped. */
  send(bytes: Uint8Array): boolean;
  /** Ends it after what has been sent. No event follows on this side. */
  close(): void;
  backlogBytes(): number;
}

/** Sees what the process at one end sees, just before it does; for the checkers. */
export interface Tap {
  onReceived(bytes: Uint8Array): void;
  onSent?(bytes: Uint8Array): void;
  /** Its process has closed it, or hears of its end. */
  onEnd?(): void;
}

export interface Machine {
  readonly name: string;
  powered: boolean;
  /** By service. */
  readonly listeners: Map<string, Listener>;
  /** A connection made before it is unknown to a machine that has been switched off since. */
  boots: number;
}

export interface Listener {
  readonly process: VirtualProcess;
  readonly accept: (connection: Connection) => ConnectionEvents;
}

export class End implements Connection {
  readonly process: VirtualProcess;
  readonly machine: Machine;
  /** Which run of the machine it belongs to: after a power cut nobody there knows it. */
  readonly boot: number;
  readonly remote: string;
  events: ConnectionEvents | undefined;
  tap: Tap | undefined;
  out: Pipe | undefined;
  /** The process has closed it, and hears nothing more of it. */
  closed = false;
  /** The network has given it up; its end is told, or on its way to the process. */
  ended = false;
  unreachableSinceUs: number | undefined;
  /** What the process wrote before the connection was open. */
  #early: Uint8Array[] = [];

  constructor(process: VirtualProcess, machine: Machine, remote: string) {
    this.process = process;
    this.machine = machine;
    this.boot = machine.boots;
    this.remote = remote;
  }

  get over(): boolean {
    return this.closed || this.ended;
  }

  send(bytes: Uint8Array): boolean {
    if (this.closed || !this.process.alive) return false;
    this.tap?.onSent?.(bytes);
    // A process that has not heard of the end yet writes into the void.
    if (this.ended) return true;
    if (this.out !== undefined) return this.out.send(bytes);
    this.#early.push(bytes);
    return true;
  }

  open(pipe: Pipe): void {
    this.out = pipe;
    for (const bytes of this.#early) pipe.send(bytes);
    this.#early = [];
  }

  close(): void {
    if (this.closed || !this.process.alive) return;
    this.closed = true;
    this.tap?.onEnd?.();
    this.out?.finish();
  }

  backlogBytes(): number {
    return this.out?.backlogBytes ?? 0;
  }

  tell(action: (events: ConnectionEvents) => void): void {
    if (this.over) return;
    this.process.deliver(() => {
      if (!this.closed && this.events !== undefined) action(this.events);
    });
  }

  tellEnd(end: ConnectionEnd, detail: string): void {
    if (this.over) return;
    this.tell((events) => {
      this.closed = true;
      this.tap?.onEnd?.();
      events.onEnd(end, detail);
    });
    this.ended = true;
    this.out?.cut();
  }
}
