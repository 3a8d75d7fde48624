// Reads what strace saw of a process (`-f -y`, one file) and checks the order that makes an
// acknowledgement true (P1): its group is written through first.

export interface TracedCall {
  readonly call: string;
  /** The arguments as strace printed them. */
  readonly args: string;
  readonly result: number;
}

const COMPLETE = /^\d+\s+(\w+)\((.*)\)\s+=\s+(-?\d+)/;
const UNFINISHED = /^(\d+)\s+(\w+)\((.*?),? <unfinished \.\.\.>$/;
const RESUMED = /^(\d+)\s+<\.\.\. (\w+) resumed>(.*)\)\s+=\s+(-?\d+)/;

/**
 * The calls in the order in which they returned, but for writes to standard output, which count
 * from when they were made: that is when an acknowledgement may have left.
 */
export function parseTrace(trace: string): TracedCall[] {
  const calls: TracedCall[] = [];
  const unfinished = new Map<string, string>();
  for (const line of trace.split("\n")) {
    const begun = UNFINISHED.exec(line);
    if (begun !== null) {
      const [, thread = "", call = "", args = ""] = begun;
      if (isAck({ call, args, result: 0 })) calls.push({ call, args, result: 0 });
      else unfinished.set(thread, args);
      continue;
    }
    const resumed = RESUMED.exec(line);
    if (resumed !== null) {
      const [, thread = "", call = "", rest = "", result = "0"] = resumed;
      const args = unfinished.get(thread);
      if (args !== undefined) calls.push({ call, args: `${args}${rest}`, result: Number(result) });
      unfinished.delete(thread);
      continue;
    }
    const complete = COMPLETE.exec(line);
    if (complete !== null) {
      const [, call = "", args = "", result = "0"] = complete;
      calls.push({ call, args, result: Number(result) });
    }
  }
  return calls;
}

/** One `O_DSYNC` write must precede each `ack` that the process wrote to its standard output. */
export function checkGroupBeforeAck(calls: readonly TracedCall[]): {
  readonly acks: number;
  readonly groups: number;
  readonly violations: readonly string[];
} {
  const violations: string[] = [];
  const writtenThrough = new Set<string>();
  let acks = 0;
  let groups = 0;
  let groupsAtAck = 0;
  for (const traced of calls) {
    if (traced.result < 0) continue;
    const { call, args, result } = traced;
    if (call.startsWith("open")) {
      const isForGroups = args.includes("n1.db-log-") && args.includes("O_DSYNC");
      if (isForGroups) writtenThrough.add(String(result));
      else writtenThrough.delete(String(result));
    } else if (call === "pwrite64" && writtenThrough.has(args.split("<")[0] ?? "")) groups += 1;
    else if (isAck(traced)) {
      acks += 1;
      if (groups === groupsAtAck) violations.push(`ack ${acks} left before its group was written`);
      groupsAtAck = groups;
    }
  }
  return { acks, groups, violations };
}

function isAck({ call, args }: TracedCall): boolean {
  return call === "write" && args.startsWith("1<") && args.includes('"ack ');
}
