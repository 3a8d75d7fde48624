// A server of 0.1.0 can't be a peer. It would take an append with bare commands for an empty one,
// so it is refused at its hello, on both ends of every link.
import { ParleyError, type PeerHello } from "@parley/protocol";

const STATE_VERSION = 19;

/** Undefined unless the hello is from 0.1.0. Both servers log the refusal, so it suits both. */
export function refusalOfFirstRelease(hello: PeerHello): ParleyError | undefined {
  if (hello.stateVersion !== STATE_VERSION || hello.takesCommands) return undefined;
  return new ParleyError(
    "PROTOCOL_VERSION",
    `node ${hello.nodeId} runs Parley 0.1.0, which can't run beside 0.3.0 or later: ` +
      "stop all servers, upgrade every one, and start them again",
  );
}
