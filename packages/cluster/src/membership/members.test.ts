import { BootstrapRecord, messageOf, PeerHello, ServerRecord } from "@parley/protocol";
import { EMPTY_CONF_STATE } from "@parley/raft";
import { expect, test } from "vitest";
import { Members } from "./members.ts";

const server = (id: number) =>
  messageOf(ServerRecord, { nodeId: id, raftId: id, address: `joined-at:${id}` });
const membershipOf = (...ids: number[]) => ({
  ...EMPTY_CONF_STATE,
  voters: ids,
  servers: ids.map(server),
  nextRaftId: Math.max(...ids) + 1,
  lastChangeId: "",
});

test("a new server that replays the log keeps calling a moved member where it is now", () => {
  const adoption = { record: messageOf(BootstrapRecord, {}), self: server(3) };
  const members = new Members(adoption, [], membershipOf(1), 0);
  members.met(messageOf(PeerHello, { nodeId: 2, raftId: 2, address: "moved-to:2" }));
  members.replace(membershipOf(1, 2, 3), 9);
  expect(members.peers().map(({ address }) => address)).toEqual(["joined-at:1", "moved-to:2"]);
});
