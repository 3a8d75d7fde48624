import { messageOf, PeerHello, PROTOCOL_VERSION } from "@parley/protocol";
import { expect, test } from "vitest";
import { checkAddressee } from "../peers/handshake.ts";

const hello = (fields: Partial<PeerHello>) =>
  messageOf(PeerHello, { protocolVersion: PROTOCOL_VERSION, nodeId: 2, ...fields });
const SELF = hello({ nodeId: 1 });

test("a peer of 0.1.0 is refused, and told what to do", () => {
  expect(checkAddressee(hello({ stateVersion: 19 }), SELF)).toMatchObject({
    reason: "PROTOCOL_VERSION",
    message: expect.stringMatching(/node 2 runs Parley 0\.1\.0.*stop all servers/),
  });
});

test("a peer of 0.2.0 is not, even when it only probes a server that it is about to add", () => {
  expect(checkAddressee(hello({ stateVersion: 21, takesCommands: true }), SELF)).toBeUndefined();
  expect(checkAddressee(hello({ stateVersion: 21 }), SELF)).toBeUndefined();
});
