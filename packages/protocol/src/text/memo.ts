// The editor writes its draft at each key, and a key changes one paragraph or cell. So it reuses
// what was worked out for the others. Nothing is kept for any other caller.

/** By function, and then by argument. */
type Results = Map<unknown, Map<unknown, unknown>>;

let running: { readonly previous: Results; readonly current: Results } | undefined;

/** Marks a pure function whose results `withMemo` may reuse. */
export function memoizable<Input, Output>(
  compute: (input: Input) => Output,
): (input: Input) => Output {
  return (input) => {
    if (running === undefined) return compute(input);
    const { previous, current } = running;
    const results = current.get(compute) ?? new Map<unknown, unknown>();
    const output = previous.get(compute)?.get(input) ?? compute(input);
    current.set(compute, results.set(input, output));
    return output as Output;
  };
}

/**
 * As `work`, but each call reuses the `memoizable` results of the call before it. Objects are
 * compared by identity, so the caller must not change one that it has passed.
 */
export function withMemo<Input, Output>(work: (input: Input) => Output): (input: Input) => Output {
  let previous: Results = new Map();
  return (input) => {
    running = { previous, current: new Map() };
    previous = running.current;
    try {
      return work(input);
    } finally {
      running = undefined;
    }
  };
}
