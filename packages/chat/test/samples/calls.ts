import { CallPolicy, LIMITS } from "@parley/protocol";
import * as fc from "fast-check";
import type { Situations } from "../support/refusals.ts";
import { flag, madeId, RARE, requestId, roomId } from "./fields.ts";
import { EVERYBODY, OWNER, ROOM_WRITERS } from "./permissions.ts";
import type { Samples } from "./sample.ts";

export const samples = {
  joinCall: {
    calls: [{ inRoom: ROOM_WRITERS, request: ({ roomId }) => ({ roomId }) }],
    command: { roomId, callId: fc.oneof(fc.constant(0), madeId), requestId },
    weight: 2,
  },
  leaveCall: {
    calls: [{ byRole: EVERYBODY, request: () => ({ participantId: 1 }) }],
    command: { participantId: madeId, requestId },
    weight: RARE,
  },
  declineCall: {
    calls: [{ byRole: EVERYBODY, request: ({ roomId }) => ({ roomId, callId: 1 }) }],
    command: { roomId, callId: madeId, requestId },
    weight: RARE,
  },
  expireCall: {
    command: { roomId, callId: madeId, participantIds: fc.array(madeId), endsRinging: flag },
    weight: RARE,
  },
  setCallPolicy: {
    calls: [{ byRole: OWNER, request: () => ({ policy: CallPolicy.CALL_POLICY_RELAYED }) }],
    command: { policy: fc.nat(4), requestId },
    weight: RARE,
  },
  getIceServers: { calls: [{ byRole: EVERYBODY }] },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "a call is over, full or turned off"({ smallWorld }) {
    const { world, roomId, by, asRoot, root } = await smallWorld();
    await root("joinCall", { roomId, callId: 1 });
    await root("getIceServers", { callId: 1, participantId: 1 });
    for (let at = 0; at < LIMITS.callParticipantsMax; at += 1) {
      const asCaller = by(await world.register(`caller${at}`));
      await asCaller("joinRoom", { roomId });
      await asCaller("joinCall", { roomId });
    }
    await root("joinCall", { roomId });
    await asRoot("setCallPolicy", { policy: CallPolicy.CALL_POLICY_OFF });
    await root("joinCall", { roomId });
    await root("getIceServers", {});
  },
  async "nobody could answer a call"({ smallWorld }) {
    const { asRoot, root } = await smallWorld();
    const roomId = (await asRoot("openDirect", { username: "ann" })).room?.id ?? 0;
    await asRoot("setAccountActive", { username: "ann", active: false });
    await root("joinCall", { roomId });
    await asRoot("removeAccount", { username: "ann" });
    await root("joinCall", { roomId });
  },
};
