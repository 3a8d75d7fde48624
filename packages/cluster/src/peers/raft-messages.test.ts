// P11: what a peer says is bounded before it moves the core.
import { messageOf, RaftConfState, RaftMessage, RaftSnapshot } from "@parley/protocol";
import { makeMessage } from "@parley/raft";
import { expect, test } from "vitest";
import { encodeMessage, judgePeerMessage, messageFromWire } from "./raft-messages.ts";

const PEER = 2;
const SELF = 1;
const follower = { term: 5, state: "StateFollower", lastIndex: 100 } as const;
const leader = { ...follower, state: "StateLeader" } as const;

/** Wire numbers of the types (peer-frames.ts). */
const TYPE = { prop: 0, append: 1, ack: 2, vote: 3, snapshot: 7, heartbeat: 8, readIndex: 12 };

function judge(
  fields: Partial<RaftMessage>,
  raft: Parameters<typeof judgePeerMessage>[3] = follower,
) {
  const wire = messageOf(RaftMessage, { from: PEER, to: SELF, term: 5, ...fields });
  // As it comes off the wire.
  const message = RaftMessage.decode(RaftMessage.encode(wire).finish());
  const judged = judgePeerMessage(message, PEER, SELF, raft);
  if (judged.kind === "ignored") return "ignored";
  return judged.kind === "message" ? judged.message.type : judged.problem;
}

const entry = (index: number, term = 5) => ({ index, term, type: 0, data: new Uint8Array(1) });

test("what correct peers send reaches the core, late and early", () => {
  expect(judge({ type: TYPE.append, index: 100, logTerm: 5, entries: [entry(101)] })).toBe(
    "MsgApp",
  );
  expect(judge({ type: TYPE.heartbeat, commit: 100 })).toBe("MsgHeartbeat");
  expect(judge({ type: TYPE.vote, term: 6, index: 90, logTerm: 5 })).toBe("MsgVote");
  expect(judge({ type: TYPE.heartbeat, term: 1 })).toBe("MsgHeartbeat");
  expect(judge({ type: TYPE.heartbeat, term: 5_000_000 })).toBe("MsgHeartbeat");
  expect(judge({ type: TYPE.readIndex, term: 0 }, leader)).toBe("MsgReadIndex");
  expect(judge({ type: TYPE.ack, index: 100 }, leader)).toBe("MsgAppResp");
  // A rejection, or another term's acknowledgement, may name an entry that is gone by now.
  expect(judge({ type: TYPE.ack, index: 200, reject: true }, leader)).toBe("MsgAppResp");
  expect(judge({ type: TYPE.ack, index: 200, term: 4 }, leader)).toBe("MsgAppResp");
  expect(judge({ type: TYPE.ack, index: 200 }, follower)).toBe("MsgAppResp");
});

test("a read that comes to a follower ends there, and is no fault of who asked", () => {
  expect(judge({ type: TYPE.readIndex, term: 0 })).toBe("ignored");
  expect(judge({ type: TYPE.readIndex, term: 0, from: 3 })).toContain("from 3");
});

test("what nobody sends does not", () => {
  expect(judge({ type: 99 })).toContain("malformed");
  expect(judge({ type: 0xffff_ffff })).toContain("malformed");
  expect(judge({ type: TYPE.heartbeat, from: 3 })).toContain("from 3");
  expect(judge({ type: TYPE.heartbeat, to: 3 })).toContain("to 3");
  expect(judge({ type: TYPE.prop, term: 0, entries: [entry(0)] })).toContain("proposal");
  const snapshot = messageOf(RaftSnapshot, {
    index: 9,
    term: 1,
    confState: messageOf(RaftConfState, { voters: [1, 2, 3] }),
  });
  expect(judge(messageOf(RaftMessage, { type: TYPE.snapshot, snapshot }))).not.toBe("MsgSnap");
  expect(judge({ type: TYPE.ack, index: 101 }, leader)).toContain("after the leader's last");
  // Entries with a hole, and of a term above the sender's.
  for (const entries of [[entry(102)], [entry(101), entry(103)], [entry(101, 6)]]) {
    expect(judge({ type: TYPE.append, index: 100, logTerm: 5, entries })).toContain("malformed");
  }
});

test.each([
  ["the leader's own commands", [5, 5], "EntryNormal", 2],
  ["an entry of an earlier term", [4, 5], "EntryNormal", 0],
  ["a change of members", [5], "EntryConfChangeV2", 0],
] as const)("an append arrives as it was sent: %s", (_, terms, type, bare) => {
  const entries = terms.map((term, at) => ({
    type,
    term,
    index: 101 + at,
    data: new Uint8Array(at).fill(7),
  }));
  const sent = makeMessage({
    type: "MsgApp",
    from: PEER,
    to: SELF,
    term: 5,
    index: 100,
    logTerm: 4,
    entries,
  });
  const wire = RaftMessage.decode(encodeMessage(sent));
  expect(wire.commands).toHaveLength(bare);
  expect(messageFromWire(wire)).toEqual(sent);
});

test("bare commands come only in an append, without entries beside them", () => {
  const append = { type: TYPE.append, index: 100, logTerm: 5, commands: [new Uint8Array(1)] };
  expect(judge(append)).toBe("MsgApp");
  expect(judge({ ...append, type: TYPE.heartbeat })).toContain("malformed");
  expect(judge({ ...append, entries: [entry(102)] })).toContain("malformed");
  expect(judge({ ...append, logTerm: 6 })).toContain("malformed");
});

test("numbers that no cluster reaches are refused: nothing leads back from the last term", () => {
  const absurd = [2 ** 32 + 106, 2 ** 48, Number.MAX_SAFE_INTEGER];
  for (const term of absurd) {
    for (const type of Object.values(TYPE)) {
      if (type === TYPE.prop || type === TYPE.snapshot) continue;
      expect(judge({ type, term }), `${type} of ${term}`).toContain(`of term ${term}`);
    }
  }
  for (const commit of absurd) {
    expect(judge({ type: TYPE.heartbeat, commit })).toContain(`commit index ${commit}`);
    expect(judge({ type: TYPE.append, index: 100, logTerm: 5, commit })).toContain("commit index");
  }
});
