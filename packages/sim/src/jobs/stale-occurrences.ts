// A fault for repeating reminders. A delayed command may reach the log when the next occurrence is
// already due, but the network alone hardly ever delays one for so long.
import type { ChatJobHost } from "@parley/node/jobs";

/** A host that proposes the last occurrence again before each new one. */
export function withStaleOccurrences(host: ChatJobHost): ChatJobHost {
  let proposeLast: (() => Promise<unknown>) | undefined;
  const propose: ChatJobHost["propose"] = (name, fields) => {
    if (name === "fireRepeatingReminder") {
      // Nobody waits for a delayed command.
      proposeLast?.().catch(() => {});
      proposeLast = () => host.propose(name, fields);
    }
    return host.propose(name, fields);
  };
  return Object.create(host, { propose: { value: propose } });
}
