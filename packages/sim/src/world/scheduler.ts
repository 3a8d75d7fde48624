// Virtual time. Events run one at a time in the order (time, order of scheduling).
//
// Why a run is deterministic although the code under test uses promises: an event runs in a
// macrotask of its own (`setImmediate`), and Node drains the whole microtask queue between any two
// immediates, also between two of the same turn of the loop. So every continuation that an event
// set off has run before the next event is taken, and V8 runs microtasks in the order in which they
// were queued. Nothing in the world waits for a real timer, socket, file or thread, so there is no
// other source of callbacks. Several lanes of immediates share one turn of the loop, which saves
// the system calls of a turn (measured: 0.25 µs an event with 64 lanes, 1.1 µs with one).

const LANES = 64;

export interface Scheduled {
  cancel(): void;
}

class Event implements Scheduled {
  readonly timeUs: number;
  readonly order: number;
  action: (() => void) | undefined;

  constructor(timeUs: number, order: number, action: () => void) {
    this.timeUs = timeUs;
    this.order = order;
    this.action = action;
  }

  cancel(): void {
    this.action = undefined;
  }
}

function before(a: Event, b: Event): boolean {
  return a.timeUs < b.timeUs || (a.timeUs === b.timeUs && a.order < b.order);
}

export class Scheduler {
  /** Microseconds since the world began; an integer. */
  nowUs = 0;
  /** Events run so far. */
  executed = 0;
  readonly #heap: Event[] = [];
  #order = 0;
  #running = false;

  /** Runs `action` at this time, or now if it has passed. */
  at(timeUs: number, action: () => void): Scheduled {
    const event = new Event(Math.max(this.nowUs, Math.ceil(timeUs)), this.#order++, action);
    this.#push(event);
    return event;
  }

  after(delayUs: number, action: () => void): Scheduled {
    return this.at(this.nowUs + Math.max(0, delayUs), action);
  }

  /**
   * Runs events until `untilUs` (which becomes the time) or until `stop` says so after an event.
   * Rejects with what an event threw.
   */
  run(untilUs: number, stop: () => boolean = () => false): Promise<void> {
    if (this.#running) throw new Error("the scheduler is running already");
    this.#running = true;
    return new Promise<void>((resolve, reject) => {
      let over = false;
      let startedOne = false;
      const end = (finish: () => void): void => {
        over = true;
        this.#running = false;
        finish();
      };
      /** Runs one event; true = the run is over. */
      const runOne = (): boolean => {
        // The microtasks of the last event have run by now.
        if (startedOne && stop()) return true;
        startedOne = true;
        return !this.runNext(untilUs);
      };
      const step = (): void => {
        if (over) return;
        try {
          if (runOne()) end(resolve);
          else setImmediate(step);
        } catch (error) {
          end(() => reject(error));
        }
      };
      for (let lane = 0; lane < LANES; lane++) setImmediate(step);
    });
  }

  /** Runs the next event that is due by `untilUs`. If there is none, that becomes the time. */
  runNext(untilUs: number): boolean {
    const event = this.#takeUntil(untilUs);
    if (event === undefined) {
      this.nowUs = Math.max(this.nowUs, untilUs);
      return false;
    }
    this.nowUs = event.timeUs;
    this.executed += 1;
    event.action?.();
    return true;
  }

  /** Events that are still to run. */
  get pending(): number {
    return this.#heap.filter(({ action }) => action !== undefined).length;
  }

  #takeUntil(untilUs: number): Event | undefined {
    for (;;) {
      const top = this.#heap[0];
      if (top === undefined) return undefined;
      if (top.action !== undefined && top.timeUs > untilUs) return undefined;
      this.#pop();
      if (top.action !== undefined) return top;
    }
  }

  #push(event: Event): void {
    const heap = this.#heap;
    let at = heap.push(event) - 1;
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = heap[parentAt];
      if (parent === undefined || before(parent, event)) break;
      heap[at] = parent;
      at = parentAt;
    }
    heap[at] = event;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let at = 0;
    for (;;) {
      const left = heap[2 * at + 1];
      if (left === undefined) break;
      const right = heap[2 * at + 2];
      const childAt = right !== undefined && before(right, left) ? 2 * at + 2 : 2 * at + 1;
      const child = heap[childAt];
      if (child === undefined || before(last, child)) break;
      heap[at] = child;
      at = childAt;
    }
    heap[at] = last;
  }
}
