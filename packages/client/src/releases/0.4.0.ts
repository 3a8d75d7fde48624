// Programs of 0.4.0 drop the fields that say how a body is to be read.
import {
  type EditRequest,
  type Message,
  ParleyError,
  type Request,
  SINCE_0_5_0,
} from "@parley/protocol";
import type { OutboxItem } from "../ports.ts";

type Op = NonNullable<Request["op"]>;

/** An older server would accept this request, and store a text that means something else. */
export function refusalBeforeUpgrade(
  op: Op,
  stateVersion: number,
  hasQuorum: boolean,
): ParleyError | undefined {
  if (stateVersion >= SINCE_0_5_0) return undefined;
  const texts = op.$case === "importMessages" ? op.value.messages : [op.value];
  if (!texts.some(hasNewerForm)) return undefined;
  // A node that is cut off may have missed the upgrade, so the request waits.
  if (!hasQuorum) return new ParleyError("NO_QUORUM", "can't reach a majority");
  return notYetSupported();
}

/** A tab of 0.4.0 would send this without asking, and no edit could restore it yet. */
export function refusalBeforeSharing(
  item: OutboxItem,
  stateVersion: number,
): ParleyError | undefined {
  return stateVersion < SINCE_0_5_0 && hasNewerForm(item) ? notYetSupported() : undefined;
}

function notYetSupported(): ParleyError {
  const message = "This formatting works once all servers have been upgraded.";
  return new ParleyError("NOT_YET_SUPPORTED", message, { subject: "message" });
}

function hasNewerForm(fields: object): boolean {
  if ("exact" in fields && fields.exact) return true;
  return "body" in fields && "format" in fields && Boolean(fields.format);
}

/** A tab of 0.4.0 that sends for the others leaves out their flag. This edit puts it back. */
export function editForLostFlag(item: OutboxItem, sent: Message): Partial<EditRequest> | undefined {
  if (!item.exact || sent.exact || item.withdrawal) return undefined;
  return { roomId: sent.roomId, seq: sent.seq, body: item.body, exact: true, expectedVersion: 0 };
}

/** A newer page caches each message with this key, also where its value is undefined. */
export function isCachedWithoutFlag(message: Message): boolean {
  return !Object.hasOwn(message, "exact");
}
